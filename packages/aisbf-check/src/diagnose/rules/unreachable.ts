import { uniq } from 'es-toolkit';
import { httpExchanges } from '../../contracts/exchange.js';
import {
  balancerReadsCase,
  balancerRequestCountsOf,
  dataFlag,
  dataString,
  directCasesOn,
  failedWith,
  hasCode,
  isFailedCase,
  isPassedCase,
  probedNodesOf,
  servingNodeOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { balancerTrafficCases } from '../facts/case-kinds.js';
import {
  balancerChatsExplainedBy,
  balancerReadsExplainedBy,
  cacheReadsDependingOn,
  casesAffectedByNode,
  failsLikeDirectChatOn,
  isBlockedByOtherFailure,
} from '../facts/consequences.js';
import { isLostAtGateway, sentTo } from '../facts/failed-exchanges.js';
import { unreachableNodes } from '../facts/node-states.js';
import { nodeSuspect, wholeClusterSuspect } from '../facts/suspects.js';
import { dnsLookupCommand, healthCommand } from '../phrases/follow-up.js';
import type { Claim, Rule } from '../rule.js';

const errorClassesOn = (view: RunView, node: string): readonly string[] =>
  uniq(directCasesOn(view, node).flatMap((judged) => dataString(judged, 'class') ?? []));

const failedAsIfNodeIsDown = (judged: JudgedCase): boolean => failedWith(judged, 'gateway-error', 'no-answer', 'unexpected-status');

/** A gateway error counts even if it names another node. */
const balancerFailuresCausedBy = (view: RunView, node: string): readonly JudgedCase[] => [
  ...balancerChatsExplainedBy(view, node, (judged) => failedAsIfNodeIsDown(judged) || failsLikeDirectChatOn(view, node)(judged)),
  ...view.cases.filter((judged) => judged.test.entry === 'balancer' && servingNodeOf(judged) === node && isFailedCase(judged)),
];

function isServedThroughBalancer(view: RunView, node: string): boolean {
  const counts = balancerRequestCountsOf(view, node);
  return counts.of > counts.failed;
}

const isUnknownName = (view: RunView, node: string): boolean => errorClassesOn(view, node).join() === 'dns';

/** OpenSSL reports this error if the server responds in plain text. */
const PLAIN_TEXT_ERROR = 'WRONG_VERSION_NUMBER';

function errorMessageOn(view: RunView, node: string): string {
  const observations = directCasesOn(view, node).flatMap(({ result }) => view.responses.get(result.evidence[0] ?? '') ?? []);
  const firstUnanswered = httpExchanges(observations).find(({ lost }) => lost !== undefined);
  return firstUnanswered?.reading.words ?? '';
}

const speaksNoTls = (view: RunView, node: string): boolean =>
  errorClassesOn(view, node).join() === 'tls' && errorMessageOn(view, node).includes(PLAIN_TEXT_ERROR);

/** Returns the TLS alert in the error message, such as `handshake failure`. It says why the other side ended the handshake. */
const tlsAlertOf = (view: RunView, node: string): string | undefined =>
  / alert ([a-z]+(?: [a-z]+)*):/.exec(errorMessageOn(view, node))?.[1];

/** True if the node asked for a client certificate and then closed the connection. With TLS 1.3, the alert is often lost in that case. */
const closesAfterCertificateRequest = (view: RunView, node: string): boolean =>
  directCasesOn(view, node).some((judged) => dataFlag(judged, 'asksForCertificate')) &&
  !errorClassesOn(view, node).some((errorClass) => errorClass.endsWith('timeout'));

function requiresClientCertificate(view: RunView, node: string): boolean {
  const alert = tlsAlertOf(view, node);
  return alert === undefined
    ? closesAfterCertificateRequest(view, node)
    : /^(?:certificate required|bad certificate|unknown ca)/.test(alert);
}

function tlsVariantOf(view: RunView, node: string): 'client-certificate' | 'handshake' | undefined {
  if (requiresClientCertificate(view, node)) return 'client-certificate';
  return /^(?:handshake failure|protocol version|unrecognized name)/.test(tlsAlertOf(view, node) ?? '') ? 'handshake' : undefined;
}

function tlsFacts(view: RunView, node: string): readonly string[] {
  const alert = tlsAlertOf(view, node);
  if (alert !== undefined) return [`TLS alert: ${alert}`];
  return closesAfterCertificateRequest(view, node)
    ? [`${node} requests a client certificate, and closes the connection after the handshake`]
    : [];
}

function variantOf(view: RunView, node: string): 'no-address' | 'no-tls' | 'only-from-here' | undefined {
  if (isUnknownName(view, node)) return 'no-address';
  if (speaksNoTls(view, node)) return 'no-tls';
  return isServedThroughBalancer(view, node) ? 'only-from-here' : undefined;
}

/** True if all requests through the balancer succeed. Only the direct probes from this machine then show that the node is down. */
function isBalancerUnaffected(view: RunView): boolean {
  const traffic = [...balancerTrafficCases(view)];
  const reads = balancerReadsCase(view);
  // A chat may have missed the node by chance, so the many reads decide if the run has them.
  const hasPassed = reads === undefined ? traffic.some(isPassedCase) : isPassedCase(reads);
  return hasPassed && !traffic.some(isFailedCase) && !sentTo(view, 'balancer').some(isLostAtGateway);
}

/** Shows that applications are affected, if no failed test through the balancer does. */
function unjudgedLossFacts(view: RunView): readonly string[] {
  const sent = sentTo(view, 'balancer');
  const lostCount = sent.filter(isLostAtGateway).length;
  if (lostCount === 0 || [...balancerTrafficCases(view)].some(isFailedCase)) return [];
  return [`${lostCount} of ${plural(sent.length, 'request')} through the balancer got a gateway error or no response`];
}

function claimForNode(view: RunView, node: string, unreachableNodeIds: readonly string[]): Claim {
  const isOnlyNode = probedNodesOf(view).length === 1;
  const hasUnknownHostName = isUnknownName(view, node);
  const variant = variantOf(view, node);
  const isUnconfirmed = variant !== 'no-tls' && variant !== 'only-from-here' && isBalancerUnaffected(view);
  return makeClaim('unreachable', {
    finding: { id: 'node-unreachable', variant, refinement: tlsVariantOf(view, node) ?? (isUnconfirmed ? 'unconfirmed' : undefined) },
    suspects: [nodeSuspect(node)],
    facts: [
      ...tlsFacts(view, node),
      ...(isUnconfirmed ? ['requests through the balancer succeed'] : unjudgedLossFacts(view)),
      ...(variant !== 'no-tls' && isServedThroughBalancer(view, node)
        ? [`the balancer can reach ${node}, so the cause may be the link from this machine to that node`]
        : []),
    ],
    next: hasUnknownHostName ? dnsLookupCommand(view, node) : healthCommand(view, node),
    explains: [
      ...casesAffectedByNode(view, node),
      ...balancerFailuresCausedBy(view, node),
      ...balancerReadsExplainedBy(view, unreachableNodeIds),
      ...cacheReadsDependingOn(view, [node]),
    ],
    ...(isOnlyNode ? { attribution: 'aliased' as const, rivals: [[wholeClusterSuspect]] } : {}),
  });
}

function claimForAllNodes(view: RunView, nodes: readonly string[]): Claim {
  const [firstNode = ''] = nodes;
  const variant = nodes.every((node) => speaksNoTls(view, node)) ? 'no-tls' : undefined;
  return makeClaim('unreachable', {
    finding: { id: 'nothing-responds', variant, refinement: requiresClientCertificate(view, firstNode) ? 'client-certificate' : undefined },
    suspects: [wholeClusterSuspect],
    facts: [...tlsFacts(view, firstNode), ...(isBalancerUnaffected(view) ? ['requests through the balancer succeed'] : [])],
    next: healthCommand(view, firstNode),
    explains: view.cases.filter(
      (judged) =>
        failedWith(judged, 'no-answer', 'store-unreachable', 'gateway-error', 'balancer-failed', 'node-not-reached') ||
        isBlockedByOtherFailure(judged) ||
        hasCode(judged, 'store-unreachable'),
    ),
  });
}

/** Proposes a finding for each node that responds to no request. If no node responds, one finding points to the network in between. */
export const unreachable: Rule = {
  id: 'unreachable',
  propose(view) {
    const nodes = probedNodesOf(view);
    const unreached = unreachableNodes(view);
    const silentNodes = nodes.filter((node) => unreached.has(node));
    if (silentNodes.length > 1 && silentNodes.length === nodes.length) return [claimForAllNodes(view, nodes)];
    return silentNodes.map((node) => claimForNode(view, node, silentNodes));
  },
};
