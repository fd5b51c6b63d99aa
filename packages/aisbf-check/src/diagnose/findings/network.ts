import { dataString, failsWith, hasCode, isChat, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { hasNode, isDirect, isThroughBalancer } from '../facts/case-kinds.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { areOnEveryWorkingNode } from '../facts/node-comparisons.js';
import { hasOneNode, isOnBrokenNode } from '../facts/node-of-case.js';
import { timedOut } from '../facts/node-states.js';
import { settingSuspect } from '../facts/suspects.js';
import { countText, factIfDefined, firstDistinctLines, listFromFailures, reasonsOf } from '../phrases/fact-text.js';
import { singleIdentityFact } from '../phrases/identity-text.js';
import type { FindingDefinition } from './definition.js';
import { affectedBalancerReads, blockedCases, failuresOfNodes } from './effects.js';
import { someFailureHasData } from './match-queries.js';
import { suggestDoctor } from './next-commands.js';

function targetNameOf({ test }: JudgedCase): string {
  if (test.node !== undefined) return test.node;
  const targetsBalancer = test.entry === 'balancer' || test.check === 'balancer-parity';
  return targetsBalancer ? 'the balancer' : 'a neighbour';
}

const MAX_QUOTED_REASONS = 3;

export const everyNodeDropsConnections = {
  id: 'every-node-drops-connections',
  title: 'Every node intermittently drops connections from here',
  severity: 'error',
  layer: 'network',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'Repeat the run from another machine: if nothing is lost there, look at the link from here (a VPN, a NAT table, a proxy).',
  detect: {
    component: 'cluster',
    codes: ['no-answer'],
    where(judged, view) {
      if (timedOut(judged) || hasOneNode(view)) return false;
      return isDirect(judged) && !isOnBrokenNode(view, judged);
    },
    when({ view, failures, cases }) {
      const failuresOtherThanChats = failures.filter((judged) => !isChat(judged));
      const someRequestToNodePassed = cases.filter(hasNode).some(isPassedCase);
      return areOnEveryWorkingNode(view, failuresOtherThanChats) && someRequestToNodePassed;
    },
    explains: (match) => [
      ...match.cases.filter(failsWith('no-answer', 'gateway-error')).filter(isThroughBalancer),
      ...blockedCases(match),
      ...affectedBalancerReads(match),
    ],
    facts: ({ view, failures }) => [singleIdentityFact(view, failures)],
    attribution: 'attributed',
    comparedWith: 'same-checks',
  },
} as const satisfies FindingDefinition;

export const proxyFails = {
  id: 'proxy-fails',
  title: 'Probes cannot connect to the proxy {proxy}',
  severity: 'error',
  layer: 'network',
  symptom: null,
  fix: 'harness',
  firstCheck: 'From this machine, connect to {proxy}: name lookup, route, firewall, port; then compare it with the declaration.',
  detect: {
    component: 'cluster',
    where: (judged) => hasCode(judged, 'proxy-failed'),
    splitBy: (judged) => [dataString(judged, 'proxy'), dataString(judged, 'trouble')],
    suspects: () => [settingSuspect('proxy')],
    explains: (match) => [
      ...blockedCases(match).filter((judged) => !hasNode(judged)),
      ...failuresOfNodes(match).filter(isBlockedByOtherFailure),
    ],
    facts: ({ failures }) => [
      ...firstDistinctLines(MAX_QUOTED_REASONS, reasonsOf(failures)),
      factIfDefined`${countText(failures, 'test')} could not be evaluated; this says nothing about the cluster`,
    ],
    next: suggestDoctor,
  },
  values: { proxy: listFromFailures('proxy'), places: listFromFailures(targetNameOf) },
  variants: {
    credentials: {
      when: someFailureHasData('trouble', 'credentials'),
      title: 'The proxy {proxy} does not accept our credentials',
      firstCheck:
        'Compare the username and password in the declared address of {proxy} with its account; only declared credentials are sent.',
    },
    denied: {
      when: someFailureHasData('trouble', 'denied'),
      title: 'The proxy {proxy} denies access to {places}',
      firstCheck:
        'Configure the proxy to allow the host and port of {places}, or name the hosts in noProxy if they are reachable directly.',
    },
    'target-unreachable': {
      when: someFailureHasData('trouble', 'target-unreachable'),
      title: 'The proxy {proxy} cannot reach {places}',
      firstCheck:
        "From the proxy's machine, send a request to {places}: if it responds there, read the log of the proxy; if not, the proxy cannot reach it, or it is down.",
    },
    'no-proxy': {
      when: someFailureHasData('trouble', 'failed'),
      title: 'The proxy {proxy} does not behave like an HTTP proxy',
      firstCheck: 'Check that an HTTP proxy listens at {proxy}, and read its log.',
    },
  },
} as const satisfies FindingDefinition;

export const nothingResponds = {
  id: 'nothing-responds',
  title: 'No node responds from here',
  severity: 'critical',
  layer: 'network',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    'Send a request to one node from another machine on the same network: if it responds there, look at this machine and its link.',
  variants: {
    'no-tls': {
      title: 'No node uses TLS at its declared address',
      firstCheck: 'Compare the addresses in the cluster file with those that clients use: they say https, and plain HTTP responds there.',
    },
    'client-certificate': {
      title: 'The nodes require a client certificate that this run lacks',
      fix: 'harness',
      firstCheck: 'Compare the client certificate under `tls` in the cluster file with the one that the balancer presents to the nodes.',
    },
  },
} as const satisfies FindingDefinition;

export const nodesStoppedResponding = {
  id: 'nodes-stopped-responding',
  title: 'All nodes stopped responding to this machine at the same moment',
  severity: 'critical',
  layer: 'network',
  symptom: null,
  fix: 'infrastructure',
  firstCheck:
    "Send a request to a node from another machine. If it responds there, something blocks this machine after too many requests, such as a firewall, a WAF or fail2ban. Allow this machine's address there. If not, check what all nodes need: MySQL, Redis, their network.",
  outranks: ['every-node-drops-connections', 'every-chat-fails'],
} as const satisfies FindingDefinition;

export const everyChatFails = {
  id: 'every-chat-fails',
  title: 'Every chat fails on every node and provider',
  severity: 'critical',
  layer: null,
  symptom: null,
  fix: null,
  likely: [
    {
      cause: "The nodes' outbound proxy or firewall fails the calls",
      check: "check whether curl to a provider fails from a node's machine only",
    },
    {
      cause: 'The last deployment broke providers.json or a library',
      check: "check whether curl succeeds there, and the node's log has the error",
    },
    { cause: 'A gateway that all providers share fails', check: 'check whether their endpoints name the same host' },
  ],
  firstCheck: "From a node's machine, send one request to the endpoint of a provider, and read the whole response.",
  variants: {
    'no-connection': { fix: 'infrastructure' },
    'api-key': { layer: 'provider', fix: 'credentials' },
    'different-errors': {
      title: 'Every chat fails; {providers} return different errors',
      layer: 'provider',
      adviceFits: 'any',
      firstCheck: 'Check each provider separately. {advice}',
    },
    hangs: {
      title: 'Every chat hangs or takes too long on every node and provider',
      fix: 'infrastructure',
      likely: [
        { cause: 'The nodes wait for Redis', check: "check whether `redis-cli PING` hangs on a node's machine" },
        {
          cause: 'A firewall or proxy drops their calls to providers',
          check: "check whether curl to a provider hangs on a node's machine",
        },
      ],
      firstCheck:
        "From a node's machine, open a connection to the Redis server in its aisbf.json (name, port, firewall), then to a provider's endpoint: which of the two does not respond?",
    },
    slow: {
      title: 'Chats are equally slow on every node and provider',
      severity: 'error',
      likely: [
        { cause: 'The nodes wait for a store, or lack CPU', check: "check whether curl to a provider is fast on a node's machine" },
        { cause: 'Their outbound network or all models are slow', check: 'check whether it is slow there too' },
      ],
      firstCheck: "From a node's machine, time one request to the endpoint of a provider, and compare it with a chat through that node.",
    },
    timeouts: { title: 'Every chat is slow, and some time out' },
    'server-error': {
      title: 'Every chat fails with a server error on every node and provider',
      layer: 'node',
      fix: 'infrastructure',
      firstCheck: "Read a node's log for the error of one such chat; compare what was deployed or migrated last.",
    },
  },
  adviceFits: ['server-error'],
} as const satisfies FindingDefinition;

export const vantageCannotReach = {
  id: 'vantage-cannot-reach',
  title: '{from} cannot reach {target}, which responds elsewhere',
  severity: 'error',
  layer: 'network',
  symptom: null,
  fix: 'infrastructure',
  firstCheck: 'At {from}, check the network path to {target}: address, route, firewall, VPN, proxy. Do not change {target} itself.',
  variants: {
    nodes: {
      title: '{from} cannot reach any node; they respond elsewhere',
      firstCheck: 'At {from}, check what all nodes have in common: name service, route, firewall, VPN, proxy. Do not change the nodes.',
    },
    drops: { title: '{target} drops connections from {from} only' },
  },
} as const satisfies FindingDefinition;
