import { count, failed, failedWith, flag, hasData, isChat, map, nodesOf, servedNode } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { comparisonOf } from '../../describe/balancer-text.js';
import { fact, highest, listed, nodeNames } from '../../describe/fact-text.js';
import { probeBalancer } from '../../describe/follow-up.js';
import { chatPassesDirectly, failsDirectlyToo, passesOnSomeNode } from '../../facts/node-comparisons.js';
import { isOnUnreachableNode } from '../../facts/node-of-case.js';
import { balancerSuspect, settingSuspect } from '../../facts/suspects.js';
import type { FindingDefinition, Match } from '../definition.js';
import { someFailureHas } from '../match-queries.js';

// Defines the findings for a balancer whose upstreams differ from the declared nodes, or that cannot reach one.
// `detect` says which failed test cases lead to a finding, and `variants` adapt it to special cases. See FindingDefinition.

const upstreamNames = ({ failures }: Match): string | undefined => listed(failures, (testCase) => Object.keys(map(testCase, 'upstreams')));

const probeEveryUpstream = ({ view }: Match): string => probeBalancer(view, 2 * nodesOf(view).length + 2);

const upstreamFacts = (match: Match) => [
  ...match.failures.flatMap(comparisonOf),
  fact`upstreams that are not declared in the cluster file: ${upstreamNames(match)}`,
];

/** The failed chats that an undeclared upstream served, or that the balancer lost although every node completes them. */
const chatsLostToUpstream = ({ view, cases }: Match): readonly JudgedCase[] =>
  cases
    .filter((testCase) => isChat(testCase) && failed(testCase) && servedNode(testCase) === undefined)
    .filter((chat) => hasData(chat, 'servedRaw') || (failedWith(chat, 'gateway-error', 'no-answer') && chatPassesDirectly(view, chat)));

/** A node with a larger share of the traffic would have served one of the requests in 95% of runs. */
function unseenPercent(failures: readonly JudgedCase[]): number | undefined {
  const requests = highest(failures, 'requests');
  return requests === undefined ? undefined : Math.ceil(100 * (1 - 0.05 ** (1 / Math.max(1, requests))));
}

export const balancerKeepsDeadNode = {
  id: 'balancer-keeps-dead-node',
  title: 'Requests fail on {upstreams}, an undeclared upstream',
  likely: [
    {
      cause: 'the upstream is a node that was removed, or a mistyped address',
      check: "send GET / to it from the balancer's machine: it does not respond",
    },
    { cause: 'the upstream is a new node that fails', check: 'it responds, and its log shows the errors' },
  ],
  severity: 'error',
  layer: 'balancer',
  symptom: 'every-other-request-fails',
  fix: 'infrastructure',
  firstCheck: "Remove the upstream from the balancer's configuration, or start it again and declare it.",
  outranks: ['balancer-fails'],
  detect: {
    component: 'balancer',
    codes: ['unknown-upstream'],
    where: (testCase) => count(testCase, 'failed') > 0,
    explains: chatsLostToUpstream,
    facts: (match) => [
      fact`${listed(match.failures, 'failed')} of ${listed(match.failures, 'of')} requests through the balancer failed`,
      ...upstreamFacts(match),
    ],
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
    codes: ['unknown-upstream'],
    where: (testCase) => count(testCase, 'failed') === 0,
    explains: chatsLostToUpstream,
    facts: upstreamFacts,
    next: probeEveryUpstream,
  },
  values: { upstreams: upstreamNames },
  variants: {
    'new-node': {
      // An upstream that fails as all declared nodes do is no different from them.
      when: (match) =>
        match.failures.some((testCase) => flag(testCase, 'respondAsNodes')) &&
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
  title: 'No request through the balancer was seen to reach {suspect}',
  likely: [
    { cause: '{suspect} is a backup, a canary, or marked down', check: "read its state and weight in the balancer's statistics" },
    { cause: "{suspect} is missing in the balancer's list of upstreams", check: 'compare that list with the cluster file' },
    {
      cause: 'the upstream header gives {suspect} the name of another node',
      check: 'the access log of {suspect} shows requests from the balancer',
    },
  ],
  severity: 'warning',
  layer: 'balancer',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    "Is {suspect} a backup, a canary, or out of rotation on purpose? Then set standby: true for it. Else compare the balancer's list of upstreams with the cluster file.",
  detect: {
    component: 'upstream',
    codes: ['node-not-reached'],
    where: (testCase, view) => !isOnUnreachableNode(view, testCase),
    onNodes: 'some',
    comparable: (testCase, view) => !isOnUnreachableNode(view, testCase),
    suspects: ({ suspects }) => [balancerSuspect, ...suspects],
    facts: ({ failures }) => [
      fact`none of ${listed(failures, 'requests')} responses through the balancer points to ${nodeNames(failures)}, which responds when probed directly`,
      fact`if the responses identify their nodes correctly, it gets less than ${unseenPercent(failures)} % of the requests`,
    ],
    next: probeEveryUpstream,
  },
  variants: {
    declared: {
      when: someFailureHas('standby', false),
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
