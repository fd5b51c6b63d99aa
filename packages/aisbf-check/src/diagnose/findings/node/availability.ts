import {
  casesOfCheck,
  dataFieldIs,
  dataFlag,
  dataNumber,
  failedWith,
  failsWith,
  isFailedCase,
  isPassedCase,
  probedNodesOf,
  servingNodeOf,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { memoizePerObject } from '../../../model/once.js';
import { areStaggered } from '../../../patterns/outages.js';
import { isThroughBalancer } from '../../facts/case-kinds.js';
import { isCutByOutage, requestEndTimesOf } from '../../facts/cut-by-outage.js';
import { areSpecificToNode } from '../../facts/node-comparisons.js';
import { isOnBrokenNode, nodePatternOf } from '../../facts/node-of-case.js';
import { timedOut } from '../../facts/node-states.js';
import { factIfDefined, highestValue, highestWithUnit, joinDistinct, lowestValue, noFacts } from '../../phrases/fact-text.js';
import { concurrentRequestsCommand, nodeLoopCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition, Match, Wording } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, blockedCases, casesServedByNodes, effectsOfLostRequests } from '../effects.js';
import { someFailureHasData } from '../match-queries.js';

const OUTAGE_CAUSES: Wording['likely'] = [
  {
    cause: 'the process ends or restarts (out of memory, a failing liveness probe, a crash)',
    check: 'check whether `journalctl -u UNIT`, `docker inspect` or `kubectl describe pod` shows it',
  },
  {
    cause: 'a firewall, port forward or proxy in front of the node rejected connections during that time',
    check: 'check whether the process is older than the run, and its log has only a gap',
  },
];

const DEPLOYMENT_ADVICE =
  'Check whether {suspects} restarted during the run, and why. A deployment looks the same; if one was running, run again after it.';

const outagesIn = memoizePerObject((view: RunView) => view.cases.filter((judged) => dataFieldIs(judged, 'pattern', 'outages')));

function goDownInTurn(view: RunView): boolean {
  // The end of a test case's first request serves as the start of the outage.
  const outageStartsMs = outagesIn(view).map((judged) => requestEndTimesOf(view, judged)[0]);
  return areStaggered(outageStartsMs.filter((startMs) => startMs !== undefined));
}

function isCommonOutage(view: RunView): boolean {
  const affectsAllNodes = outagesIn(view).length >= Math.max(2, probedNodesOf(view).length);
  return affectsAllNodes && !goDownInTurn(view);
}

function isRollingUpdate({ view, failures }: Match): boolean {
  const hasOneOutageEach = failures.every((judged) => dataNumber(judged, 'outages') === 1);
  const stillDown = failures.filter((judged) => !dataFlag(judged, 'isBack'));
  return hasOneOutageEach && stillDown.length <= 1 && goDownInTurn(view);
}

const wentDownOnce = ({ failures }: Match): boolean => failures.every((judged) => dataNumber(judged, 'outages') <= 1);

function effectsOfOutages(match: Match): readonly JudgedCase[] {
  const { view, cases, isOnEveryNode } = match;
  return [
    ...[...cases, ...casesServedByNodes(match)].filter(failsWith('no-answer')),
    ...view.cases.filter((judged) => failedWith(judged, 'garbage') && isCutByOutage(view, judged, servingNodeOf(judged))),
    ...effectsOfLostRequests(match),
    ...(isOnEveryNode ? view.cases.filter(failsWith('no-answer', 'gateway-error')).filter(isThroughBalancer) : []),
    // During a rolling update, the nodes are expected to run different versions.
    ...(isRollingUpdate(match) ? casesOfCheck(view, 'same-version').filter(isFailedCase) : []),
  ];
}

export const nodeUnreachable = {
  id: 'node-unreachable',
  title: { one: '{suspect} does not respond', several: '{suspects} do not respond' },
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  isStockAdvice: true,
  firstCheck: "From the balancer's machine, check whether {suspect} is running and listening at the declared address.",
  outranks: ['node-drops-connections'],
  variants: {
    'no-address': { firstCheck: "Look up the host name of {suspect} on this machine and on the balancer's: it has no address here." },
    'no-tls': {
      title: '{suspect} does not use TLS at its declared address',
      firstCheck:
        'Compare the address of {suspect} in the cluster file with the one that clients use: it says https, and plain HTTP responds there.',
    },
    'only-from-here': {
      title: '{suspect} responds through the balancer, but not directly from here',
      firstCheck:
        'Compare how the balancer connects to {suspect} with its declared address: port, firewall, and what its listener expects (PROXY protocol, TLS).',
    },
    // The balancer's requests are unaffected, so the node may be down or only unreachable from this machine.
    unconfirmed: {
      title: { one: '{suspect} does not respond from here', several: '{suspects} do not respond from here' },
      likely: [
        { cause: '{suspect} is down, and the balancer avoids it', check: "check whether the balancer's statistics show it as down" },
        {
          cause: 'a firewall or route keeps only this machine from reaching {suspect}',
          check: "send GET / to it from the balancer's machine",
        },
      ],
    },
    'client-certificate': {
      title: '{suspect} requires a client certificate that this run lacks',
      firstCheck: 'Compare the client certificate under `tls` in the cluster file with the one that the balancer presents to {suspect}.',
    },
    handshake: {
      title: '{suspect} refuses the TLS handshake',
      firstCheck:
        'Connect to {suspect} with `openssl s_client`: does it require a client certificate, another server name, or other TLS versions?',
    },
  },
} as const satisfies FindingDefinition;

export const nodeComesAndGoes = {
  id: 'node-comes-and-goes',
  title: {
    one: '{suspect} was unreachable {times} times during the run',
    several: '{suspects} were unreachable {times} times during the run',
  },
  likely: OUTAGE_CAUSES,
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Check whether {suspects} restarted during the run, and why.',
  outranks: ['node-drops-connections', 'every-node-drops-connections'],
  detect: {
    component: 'node',
    codes: ['no-answer'],
    where: (judged) => dataFieldIs(judged, 'pattern', 'outages'),
    // If every node goes down at once, the cause is something that they share.
    when: ({ view }) => !isCommonOutage(view),
    explains: effectsOfOutages,
    facts: ({ failures }) =>
      failures.map((judged) => {
        const lostRequests = joinDistinct(judged, 'lost');
        const allRequests = joinDistinct(judged, 'of');
        const periods = highestWithUnit(judged, 'outages', 'period');
        return factIfDefined`${lostRequests} of ${allRequests} requests to ${judged.test.node} got no connection, in ${periods}`;
      }),
    next: ({ view, nodes: [node = ''] }) => nodeLoopCommand(view, node),
    comparedWith: 'same-checks',
  },
  values: { times: ({ failures }) => highestValue(failures, 'outages')?.toString() },
  variants: {
    once: {
      when: wentDownOnce,
      title: { one: '{suspect} was unreachable for part of the run', several: '{suspects} were unreachable for part of the run' },
      likely: OUTAGE_CAUSES,
      firstCheck: DEPLOYMENT_ADVICE,
    },
    'for-good': {
      when: (match) => wentDownOnce(match) && match.failures.some((judged) => dataFieldIs(judged, 'isBack', false)),
      title: { one: '{suspect} became unreachable during the run', several: '{suspects} became unreachable during the run' },
      likely: OUTAGE_CAUSES,
      firstCheck: DEPLOYMENT_ADVICE,
    },
    rolling: {
      when: isRollingUpdate,
      title: '{suspects} were unreachable in turn, as in a rolling update',

      firstCheck:
        'Check whether a deployment is running. If it is, run again when it has finished; if not, look at the restarts of {suspects}.',
    },
  },
} as const satisfies FindingDefinition;

export const nodeDropsConnections = {
  id: 'node-drops-connections',
  title: '{suspect} intermittently drops connections',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Send twenty health requests to {suspect}, each on a new connection, and count the failures.',
  detect: {
    component: 'node',
    codes: ['no-answer'],
    where: (judged, view) => !isOnBrokenNode(view, judged),
    when: ({ view, failures, cases }) => cases.some(isPassedCase) && areSpecificToNode(view, failures),
    explains: (match) => [
      ...blockedCases(match),
      ...casesServedByNodes(match).filter(failsWith('node-not-reached')),
      ...affectedBalancerChats(match, failsWith('no-answer', 'gateway-error')),
      ...affectedBalancerReads(match),
    ],
    facts: noFacts,
    comparedWith: 'same-checks',
  },
  variants: {
    stopped: {
      when: ({ view, failures }) => failures.some((judged) => nodePatternOf(view, judged) === 'stopped'),
      title: '{suspect} stopped responding during the run',
      firstCheck: 'Read the last lines of the log of {suspect}: a node stops responding while it waits for MySQL or Redis.',
    },
    hangs: {
      when: ({ view, failures }) =>
        failures.every((judged) => {
          if (!timedOut(judged)) return false;
          const failurePattern = nodePatternOf(view, judged);
          return failurePattern !== undefined && failurePattern !== 'stopped';
        }),
      title: 'Some requests to {suspect} hang',
      firstCheck: 'Read the log of {suspect} for one of these requests: what is it waiting for?',
    },
    'one-chat': {
      title: 'One chat through {suspect} timed out',
      layer: null,
      symptom: null,
      fix: null,
      firstCheck:
        'Run again. If chats time out only on {suspect}, read in its log what they wait for. Otherwise the model is slow at times; if your application waits longer, raise `timeoutMs`.',
    },
  },
} as const satisfies FindingDefinition;

/** The suggested command overloads the node. If the node begins to refuse at 10 concurrent requests, the command sends 40. */
const OVERLOAD_FACTOR = 4;

export const nodeRefusesWhenBusy = {
  id: 'node-refuses-when-busy',
  title: {
    one: '{suspect} returns 503 above {limit} concurrent requests',
    several: '{suspects} return 503 above {limit} concurrent requests',
  },
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck:
    "Look for a concurrency limit on {suspects}: uvicorn's `--limit-concurrency`, or the connection or queue limits of a proxy or sidecar in front of it.",
  detect: {
    component: 'node',
    codes: ['unexpected-status'],
    where: (judged) => dataFieldIs(judged, 'pattern', 'at-once'),
    explains: (match) => [
      ...[...match.cases, ...casesServedByNodes(match)].filter((judged) => isFailedCase(judged) && dataFieldIs(judged, 'status', 503)),
      ...match.cases.filter(failsWith('gateway-error')),
      ...effectsOfLostRequests(match),
    ],
    next({ view, failures, nodes: [node = ''] }) {
      const concurrencyLimit = highestValue(failures, 'limit') || view.ctx.cluster.limits.perNode;
      return concurrentRequestsCommand(view, node, OVERLOAD_FACTOR * (concurrencyLimit + 1));
    },
    comparedWith: 'same-checks',
  },
  values: { limit: ({ failures }) => lowestValue(failures, 'limit') },
  variants: {
    'any-load': {
      when: someFailureHasData('limit', 0),
      title: { one: '{suspect} intermittently returns 503', several: '{suspects} intermittently return 503' },
    },
  },
} as const satisfies FindingDefinition;

export const nodesMissing = {
  id: 'nodes-missing',
  title: 'Nodes are missing: {shortage}',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Find the nodes that are not running, and look up the name on this machine. During a rollout, use gate --wait 5m.',
} as const satisfies FindingDefinition;
