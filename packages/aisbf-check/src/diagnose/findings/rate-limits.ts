import { minBy, partition, uniq } from 'es-toolkit';
import { clientRateLimitIn } from '../../contracts/client-limits.js';
import type { Exchange } from '../../contracts/exchange.js';
import { dataFieldIs, dataObject, failedWith, failsWith, numberAtKey } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { plural } from '../../model/plural.js';
import { isDirect, isThroughBalancer } from '../facts/case-kinds.js';
import { decisiveExchange, sentExchanges } from '../facts/exchanges.js';
import { areOnEveryWorkingNode, areSpecificToNode } from '../facts/node-comparisons.js';
import { hasOneNode, isOnBrokenNode } from '../facts/node-of-case.js';
import { isClientRateLimited } from '../facts/partial-failures.js';
import { nodeSuspect, settingSuspect } from '../facts/suspects.js';
import { withSetting } from '../phrases/balancer-settings.js';
import { distinctValues, factIfDefined, joinDistinct, listFromFailures, noFacts } from '../phrases/fact-text.js';
import { singleIdentityFact } from '../phrases/identity-text.js';
import type { FindingDefinition, Match } from './definition.js';
import { affectedBalancerChats, affectedBalancerReads, blockedCases } from './effects.js';
import { someFailureHasCode } from './match-queries.js';

function isLimitedByProxy({ failures }: Match): boolean {
  const authors = failures.map(({ basis }) => basis?.author);
  return authors.includes('proxy') && !authors.includes('node');
}

const rateLimitSetting = (): readonly Suspect[] => [settingSuspect('client_rate_limiting')];

const rejectionsByNode = (judged: JudgedCase): readonly string[] =>
  Object.entries(dataObject(judged, 'byNode')).map(([node, counts]) => {
    const rejectedRequests = numberAtKey(counts, 'refused');
    const allRequests = numberAtKey(counts, 'of');
    return `${node} rejected ${rejectedRequests} of ${allRequests} requests`;
  });

const declaredLimitFacts = ({ failures }: Match) => [
  factIfDefined`declared: ${joinDistinct(failures, 'requests')} requests in ${joinDistinct(failures, 'windowSeconds')} s, counted per ${joinDistinct(failures, 'declared')}`,
  ...failures.flatMap(rejectionsByNode),
];

export const nodeRateLimits = {
  id: 'node-rate-limits',
  title: '{suspect} rate-limits clients, but other nodes do not',
  severity: 'error',
  layer: 'node',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: "Compare the rate limit settings in {suspect}'s aisbf.json with another node's.",
  detect: {
    component: 'node',
    where: (judged, view) => isClientRateLimited(judged) && !isOnBrokenNode(view, judged),
    when: ({ view, failures }) => areSpecificToNode(view, failures),
    explains: (match) => [
      ...blockedCases(match),
      ...affectedBalancerChats(match, (chat) => isClientRateLimited(chat) || failedWith(chat, 'gateway-error')),
      ...affectedBalancerReads(match),
    ],
    facts: noFacts,
    comparedWith: 'same-checks',
  },
  variants: {
    // The node rejected requests, but served them at a slower pace. rules/client-refused.ts selects this variant.
    slows: { severity: 'warning' },
    'by-proxy': {
      when: isLimitedByProxy,
      title: 'A proxy in front of {suspect} rate-limits clients',
      firstCheck: withSetting(
        'Rate limit',
        "Read the rate limit of the proxy on {suspect}'s machine (such as `limit_req` in nginx); other nodes have none, or a higher one.",
      ),
    },
  },
} as const satisfies FindingDefinition;

/** A node counts the requests to these paths by token, and all others by address. */
const COUNTED_BY_TOKEN = /^\/(api\/|mcp\/|v1\/(chat\/completions|models))/;

/** Returns the counter to which a node adds a request. It never limits its health check. */
function counterOf({ request: { path, factors } }: Exchange): string | undefined {
  if (path.startsWith('/health')) return undefined;
  return COUNTED_BY_TOKEN.test(path) ? `token ${factors.identity}` : 'address';
}

/** Counts the requests of this run that the nodes accepted, and added to the counter that rejected the first one. */
function acceptedBeforeLimit({ view }: Match): number {
  const [rejected, others] = partition(sentExchanges(view), ({ http }) => http !== undefined && clientRateLimitIn(http) !== undefined);
  const first = minBy(rejected, ({ toMs }) => toMs);
  return others.filter((sent) => first === undefined || (sent.fromMs <= first.toMs && counterOf(sent) === counterOf(first))).length;
}

function limitedCallers({ view, failures }: Match): string {
  const [identity, ...others] = uniq(failures.map((failure) => decisiveExchange(view, failure)?.request.factors.identity));
  return identity === undefined || others.length > 0 ? 'requests' : `the token of "${identity}"`;
}

export const everyNodeRateLimits = {
  id: 'every-node-rate-limits',
  title: 'Every node rate-limits {callers} (HTTP 429)',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: null,
  likely: [
    {
      cause: 'This run sends more than the limit allows',
      check: 'check whether the same command with `--plan` counts more requests for a node',
    },
    {
      cause: 'Other clients with the same token or address use up the limit',
      check: "check whether the nodes' logs have 429 outside this run too",
    },
  ],
  firstCheck:
    'Compare client_rate_limiting in aisbf.json with what the applications and this run send. A node counts API requests by token.',
  outranks: ['node-rate-limits'],
  detect: {
    component: 'cluster',
    where: (judged, view) => isClientRateLimited(judged) && isDirect(judged) && !isOnBrokenNode(view, judged),
    when: ({ view, failures }) => areOnEveryWorkingNode(view, failures),
    suspects: rateLimitSetting,
    explains: (match) => [
      ...match.cases.filter(isClientRateLimited).filter(isThroughBalancer),
      ...blockedCases(match),
      ...affectedBalancerReads(match),
    ],
    facts: (match) => [
      `before the first 429, the nodes had accepted ${plural(acceptedBeforeLimit(match), 'request')} of this run under that limit`,
      singleIdentityFact(match.view, match.failures),
    ],
    comparedWith: 'same-checks',
  },
  values: { callers: limitedCallers },
  variants: {
    'used-up': {
      when: (match) => acceptedBeforeLimit(match) === 0,
      likely: [
        {
          cause: 'Applications with the same token or address used the limit up',
          check: "check whether the nodes' logs have 429 before this run",
        },
        { cause: 'An earlier run used up the limit', check: 'check whether there was a run within the last hour' },
      ],
      firstCheck:
        'Compare client_rate_limiting in aisbf.json with what the applications send. The limit was already used up when the first request of this run arrived.',
    },
    'by-edge': {
      when: isLimitedByProxy,
      title: 'An edge in front of every node rate-limits this run (HTTP 429)',
      layer: 'balancer',
      fix: 'harness',
      facts: ({ view, failures }) => [singleIdentityFact(view, failures)],
      firstCheck:
        "Read the rate limit of the proxy that the nodes' addresses lead to, and exempt the address of this machine, or send fewer requests.",
    },
  },
} as const satisfies FindingDefinition;

export const rateLimitCountedDifferently = {
  id: 'rate-limit-counted-differently',
  title: 'Each node counts requests separately, which multiplies the rate limit',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    'Released AISBF nodes count requests in memory: divide the limit by the number of nodes, use sticky sessions in the balancer, or limit clients in the balancer.',
  detect: {
    component: 'cluster',
    // The nodes count requests per node although the cluster file declares a shared count, or the reverse.
    codes: ['limit-counted-otherwise'],
    suspects: rateLimitSetting,
    facts: declaredLimitFacts,
  },
  variants: {
    together: {
      // The field `counted` says how the nodes were seen to count. The value `node` means that each counts alone.
      when: ({ failures }) => failures.some((judged) => !dataFieldIs(judged, 'counted', 'node')),
      title: 'All nodes count client requests together: the limit is too low',
    },
  },
} as const satisfies FindingDefinition;

export const rateLimitNotAsDeclared = {
  id: 'rate-limit-not-as-declared',
  title: '{nodes}: clients are rejected before {requests} requests in {seconds} s',
  severity: 'error',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Compare client_rate_limiting in aisbf.json of every node with what the cluster file declares (rateLimit).',
  detect: {
    component: 'cluster',
    codes: ['limit-tighter', 'limit-not-in-force'],
    // A node is blamed only if it alone has a tighter limit. Otherwise the setting is blamed.
    suspects({ view, failures }) {
      const nodes = distinctValues(failures, 'nodes');
      const isOneOfSeveral = nodes.length === 1 && !hasOneNode(view);
      return isOneOfSeveral && failures.some(failsWith('limit-tighter')) ? nodes.map(nodeSuspect) : rateLimitSetting();
    },
    facts: declaredLimitFacts,
  },
  values: { nodes: listFromFailures('nodes'), requests: listFromFailures('requests'), seconds: listFromFailures('windowSeconds') },
  variants: {
    'not-in-force': {
      when: someFailureHasCode('limit-not-in-force'),
      title: 'The declared client rate limit ({requests} requests in {seconds} s) is not in force',
    },
  },
} as const satisfies FindingDefinition;

/** The code in rules/client-refused.ts detects this finding. */
export const clientRefused = {
  id: 'client-refused',
  title: 'This client was refused after it sent many requests',
  severity: 'warning',
  layer: null,
  symptom: null,
  fix: 'harness',
  firstCheck:
    'If a proxy refused the requests, exempt the address of this machine there. If the nodes did, raise client_rate_limiting in aisbf.json. Or use --check to send fewer requests.',
  outranks: [
    'balancer-fails',
    'balancer-rate-limits',
    'balancer-returns-errors',
    'every-node-rate-limits',
    'node-rate-limits',
    'node-proxy-returns-errors',
  ],
  variants: {
    routes: { title: 'This client was refused before it could test the routes', severity: 'error' },
  },
} as const satisfies FindingDefinition;
