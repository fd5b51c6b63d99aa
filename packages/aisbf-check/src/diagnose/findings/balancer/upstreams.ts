import { httpResponseOf } from '../../../contracts/http-response.js';
import {
  balancerReadsCase,
  dataFlag,
  dataNumber,
  dataObject,
  dataString,
  failedWith,
  failsWith,
  hasDataField,
  isChat,
  isFailedCase,
  isPassedCase,
  probedNodesOf,
  servingNodeOf,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { chatPassesDirectly, failsDirectlyToo, passesOnSomeNode } from '../../facts/node-comparisons.js';
import { isOnUnreachableNode } from '../../facts/node-of-case.js';
import { balancerSuspect, settingSuspect } from '../../facts/suspects.js';
import { periodFacts } from '../../phrases/balancer-text.js';
import { factIfDefined, highestValue, joinDistinct, nodeNames, reasonsOf } from '../../phrases/fact-text.js';
import { balancerLoopCommand } from '../../phrases/follow-up.js';
import type { FindingDefinition, Match } from '../definition.js';
import { someFailureHasData } from '../match-queries.js';

const upstreamsOf = (judged: JudgedCase) => dataString(judged, 'servedRaw') ?? Object.keys(dataObject(judged, 'upstreams'));

const lostLogRow = failsWith('dashboard-elsewhere');

const upstreamNames = ({ failures }: Match): string | undefined => joinDistinct(failures, upstreamsOf);

/** Returns a command that sends 2 requests for each declared node, and 2 more for an undeclared one, through a round-robin balancer. */
const probeEveryUpstream = ({ view }: Match): string => balancerLoopCommand(view, 2 * probedNodesOf(view).length + 2);

/** Returns the failed chats through the balancer that an undeclared upstream may have received. */
function chatsLostToUpstream({ view, cases }: Match): readonly JudgedCase[] {
  const namesUndeclaredUpstream = (chat: JudgedCase): boolean => hasDataField(chat, 'servedRaw');
  const isLostOnlyThroughBalancer = (chat: JudgedCase): boolean =>
    failedWith(chat, 'gateway-error', 'no-answer', 'refused') && chatPassesDirectly(view, chat);
  return cases
    .filter((judged) => isChat(judged) && isFailedCase(judged) && servingNodeOf(judged) === undefined)
    .filter((chat) => namesUndeclaredUpstream(chat) || isLostOnlyThroughBalancer(chat));
}

/** A response of the undeclared upstream says nothing about the balancer's own rules. */
function answeredByUpstream({ view, cases, failures }: Match): readonly JudgedCase[] {
  const upstreams = failures.flatMap(upstreamsOf);
  const isFromUpstream = (key: string): boolean => {
    const observation = view.responses.get(key);
    return observation !== undefined && upstreams.some((name) => name === httpResponseOf(observation)?.servedBy?.raw);
  };
  return cases.filter(({ result: { evidence } }) => evidence.length > 0 && evidence.every(isFromUpstream));
}

/** A balancer pauses an upstream that failed, so its sample of reads may miss one that has answered chats. */
function wasAnsweredByStranger(view: RunView, chat: JudgedCase): boolean {
  const reads = balancerReadsCase(view);
  // For a page of its own, a balancer gives a placeholder instead of an address.
  const isUndeclared = /:\d+$/.test(dataString(chat, 'servedRaw') ?? '') && servingNodeOf(chat) === undefined;
  return (
    isChat(chat) &&
    failedWith(chat, 'garbage') &&
    isUndeclared &&
    reads !== undefined &&
    isPassedCase(reads) &&
    chatPassesDirectly(view, chat)
  );
}

/** A node can miss all requests by chance. At this value, the upper bound below has 95% confidence. */
const CHANCE_OF_MISSING_NODE = 0.05;

/** Returns an upper bound, in percent, for the traffic share of a node that served none of the requests. */
function maxTrafficPercent(failures: readonly JudgedCase[]): number | undefined {
  const requests = highestValue(failures, 'requests');
  if (requests === undefined) return undefined;
  // Solves (1 - share) ** requests = CHANCE_OF_MISSING_NODE.
  const share = 1 - CHANCE_OF_MISSING_NODE ** (1 / Math.max(1, requests));
  return Math.ceil(100 * share);
}

export const balancerKeepsDeadNode = {
  id: 'balancer-keeps-dead-node',
  title: 'Requests fail on {upstreams}, an undeclared upstream',
  likely: [
    {
      cause: 'the upstream is a node that was removed, or a mistyped address',
      check: "send GET / to it from the balancer's machine",
    },
    { cause: 'the upstream is a new node that fails', check: 'check whether it responds, and its log shows the errors' },
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: "Remove the upstream from the balancer's configuration, or start it again and declare it.",
  outranks: ['balancer-fails'],
  detect: {
    component: 'balancer',
    where: (judged, view) =>
      failedWith(judged, 'unknown-upstream') ? dataNumber(judged, 'failed') > 0 : wasAnsweredByStranger(view, judged),
    explains: (match) => [...chatsLostToUpstream(match), ...answeredByUpstream(match)],
    facts: ({ failures }) => failures.flatMap(periodFacts),
  },
  values: { upstreams: upstreamNames },
} as const satisfies FindingDefinition;

export const balancerUsesUnknownUpstream = {
  id: 'balancer-uses-unknown-upstream',
  title: 'The balancer sends requests to {upstreams}, an undeclared upstream',
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: 'Add that node to the cluster file (or set `upstream:` if it is listed under another name), or remove it from the balancer.',
  outranks: ['balancer-fails'],
  detect: {
    component: 'balancer',
    codes: ['unknown-upstream', 'dashboard-elsewhere'],
    where: (judged) => hasDataField(judged, 'upstreams') && dataNumber(judged, 'failed') === 0,
    explains: chatsLostToUpstream,
    facts: (match) => [...reasonsOf(match.failures.filter(lostLogRow))],
    next: probeEveryUpstream,
  },
  values: { upstreams: upstreamNames },
  variants: {
    'other-environment': {
      when: (match) => match.failures.some((judged) => hasDataField(judged, 'rejectedIdentity') || lostLogRow(judged)),
      firstCheck:
        "Look for {upstreams} in the balancer's list of upstreams. If it is a node of another environment, remove it; if it is a new node, compare its aisbf.json with a declared node's.",
    },
    unnamed: {
      when: (match) => upstreamNames(match) === undefined,
      title: 'The balancer sends some requests to an undeclared upstream',
      firstCheck: "Compare the balancer's list of upstreams, including the one for /dashboard, with the declared nodes.",
    },
    'new-node': {
      // The upstream behaves like a node of this cluster. It responds as the declared nodes do, and fails only chats that they fail too.
      when: (match) =>
        !match.failures.some(lostLogRow) &&
        match.failures.some((judged) => dataFlag(judged, 'respondAsNodes')) &&
        chatsLostToUpstream(match).every((chat) => failsDirectlyToo(match.view, chat) && !passesOnSomeNode(match.view, chat)),
      suspects: () => [settingSuspect('nodes')],
      title: 'The cluster file does not declare the node {upstreams}',
      severity: 'warning',
      symptom: null,
      fix: 'harness',
    },
  },
} as const satisfies FindingDefinition;

export const balancerMissesNode = {
  id: 'balancer-misses-node',
  title: 'The balancer appears to send no requests to {suspect}',
  likely: [
    { cause: '{suspect} is a backup, a canary, or marked down', check: "read its state and weight in the balancer's statistics" },
    { cause: "{suspect} is missing from the balancer's list of upstreams", check: 'compare that list with the cluster file' },
    {
      cause: 'the upstream header gives {suspect} the name of another node',
      check: 'check whether the access log of {suspect} shows requests from the balancer',
    },
  ],
  severity: 'warning',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    "Is {suspect} a backup, a canary, or out of rotation on purpose? Then set standby: true for it. Otherwise, compare the balancer's list of upstreams with the cluster file.",
  detect: {
    component: 'upstream',
    codes: ['node-not-reached'],
    where: (judged, view) => !isOnUnreachableNode(view, judged),
    onNodes: 'some',
    comparable: (judged, view) => !isOnUnreachableNode(view, judged),
    suspects: ({ suspects }) => [balancerSuspect, ...suspects],
    facts: ({ failures }) => [
      factIfDefined`none of ${joinDistinct(failures, 'requests')} responses through the balancer came from ${nodeNames(failures)}, which responds when probed directly`,
      factIfDefined`if the responses identify their nodes correctly, it gets less than ${maxTrafficPercent(failures)} % of the requests`,
    ],
    next: probeEveryUpstream,
  },
  variants: {
    // The cluster file says explicitly that this node is no standby, so it must get traffic.
    declared: {
      when: someFailureHasData('standby', false),
      severity: 'error',
      firstCheck: "Compare the balancer's list of upstreams with the cluster file: is {suspect} listed, and not marked down?",
    },
  },
} as const satisfies FindingDefinition;

export const balancerCannotReachNode = {
  id: 'balancer-cannot-reach-node',
  title: {
    one: 'The balancer cannot reach {suspect}, which is healthy',
    several: 'The balancer cannot reach {suspects}, which are healthy',
  },
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: "From the balancer's machine, send a request to {suspects} at the address in the balancer's configuration.",
  outranks: ['balancer-fails'],
} as const satisfies FindingDefinition;
