import { httpExchanges } from '../../contracts/exchange.js';
import {
  balancerShare,
  directCasesOn,
  failed,
  failedWith,
  flag,
  hasCode,
  nodesOf,
  passed,
  plural,
  responsesCase,
  servedNode,
  text,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { lookUp, probeHealth } from '../describe/follow-up.js';
import { balancerTraffic } from '../facts/case-kinds.js';
import { failingOn, isBlocked, likeItsTwinOn, readsFrom, responsesFallTo, throughBalancer } from '../facts/consequences.js';
import { unreachableNodes } from '../facts/node-states.js';
import { everything, nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

const classesOn = (view: RunView, node: string): string =>
  unique(directCasesOn(view, node).flatMap((testCase) => text(testCase, 'class') ?? [])).join(', ');

const died = (testCase: JudgedCase): boolean => failedWith(testCase, 'gateway-error', 'no-answer', 'unexpected-status');

/** Through the balancer a dead node shows as a gateway's own failure, whatever the header says of it. */
const balancerCases = (view: RunView, node: string): readonly JudgedCase[] => [
  ...throughBalancer(view, node, (testCase) => died(testCase) || likeItsTwinOn(view, node)(testCase)),
  ...view.cells.filter((testCase) => testCase.cell.entry === 'balancer' && servedNode(testCase) === node && failed(testCase)),
];

/** Whether a request through the balancer came back in order from that node. That it sends requests there tells nothing: it may get none back. */
function isServedThroughBalancer(view: RunView, node: string): boolean {
  const share = balancerShare(view, node);
  return share.of > share.failed;
}

/** Its name leads to no address, so nothing was sent to it at all. */
const isUnknownName = (view: RunView, node: string): boolean => classesOn(view, node) === 'dns';

/** What OpenSSL says where the other side responds in plain text. */
const PLAIN_TEXT = 'WRONG_VERSION_NUMBER';

/** Why the first request got no response, in the words of this machine's client. */
function wordsOn(view: RunView, node: string): string {
  const observations = directCasesOn(view, node).flatMap(({ verdict }) => view.seen.get(verdict.evidence[0] ?? '') ?? []);
  return httpExchanges(observations).find(({ lost }) => lost !== undefined)?.reading.words ?? '';
}

/** Whether something responds there, and not in TLS. */
const speaksNoTls = (view: RunView, node: string): boolean => classesOn(view, node) === 'tls' && wordsOn(view, node).includes(PLAIN_TEXT);

/** A TLS alert says why the other side ended the handshake. */
const tlsAlertOf = (view: RunView, node: string): string | undefined => / alert ([a-z]+(?: [a-z]+)*):/.exec(wordsOn(view, node))?.[1];

/** With TLS 1.3 the connection often closes before the alert is read. Then only the request for a certificate shows the reason. */
const closesAfterCertificateRequest = (view: RunView, node: string): boolean =>
  directCasesOn(view, node).some((testCase) => flag(testCase, 'asksForCertificate')) && !classesOn(view, node).includes('timeout');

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

function variantOf(view: RunView, node: string): 'no-address' | 'no-tls' | 'only-from-here' | 'hangs-up' | undefined {
  if (isUnknownName(view, node)) return 'no-address';
  if (speaksNoTls(view, node)) return 'no-tls';
  if (isServedThroughBalancer(view, node)) return 'only-from-here';
  return classesOn(view, node)
    .split(', ')
    .every((name) => name === 'closed' || name === 'reset')
    ? 'hangs-up'
    : undefined;
}

/** True if nothing but this machine's own probes shows that the node is gone. */
function isBalancerUnaffected(view: RunView): boolean {
  const traffic = [...balancerTraffic(view)];
  return traffic.some(passed) && !traffic.some(failed);
}

function aboutNode(view: RunView, node: string, silent: readonly string[]): Claim {
  const only = nodesOf(view).length === 1;
  const isUnknown = isUnknownName(view, node);
  const variant = variantOf(view, node);
  const isUnconfirmed = variant !== 'no-tls' && variant !== 'only-from-here' && isBalancerUnaffected(view);
  return makeClaim('unreachable', {
    finding: { id: 'node-unreachable', variant, refinement: tlsVariantOf(view, node) ?? (isUnconfirmed ? 'unconfirmed' : undefined) },
    suspects: [nodeSuspect(node)],
    facts: [
      `no request to ${node} got a response (${classesOn(view, node)})`,
      ...tlsFacts(view, node),
      ...(isUnconfirmed ? ['requests through the balancer succeed'] : []),
      ...(variant !== 'no-tls' && isServedThroughBalancer(view, node)
        ? [`the balancer reaches ${node}: the link from here to it may be the cause`]
        : []),
    ],
    next: isUnknown ? lookUp(view, node) : probeHealth(view, node),
    explains: [...failingOn(view, node), ...balancerCases(view, node), ...responsesFallTo(view, silent), ...readsFrom(view, [node])],
    ...(only ? { attribution: 'aliased' as const, rivals: [[everything]] } : {}),
  });
}

function aboutAll(view: RunView, nodes: readonly string[]): Claim {
  const responses = responsesCase(view);
  const throughIt = responses !== undefined && passed(responses);
  const [first = ''] = nodes;
  const variant = nodes.every((node) => speaksNoTls(view, node)) ? 'no-tls' : undefined;
  return makeClaim('unreachable', {
    finding: { id: 'nothing-responds', variant, refinement: requiresClientCertificate(view, first) ? 'client-certificate' : undefined },
    suspects: [everything],
    facts: [
      `none of ${plural(nodes.length, 'node')} responded (${unique(nodes.map((node) => classesOn(view, node))).join('; ')})`,
      ...tlsFacts(view, first),
      ...(variant === undefined
        ? [throughIt ? 'the balancer responds: the link from here to the nodes is the cause' : 'this machine may be the cause']
        : []),
    ],
    next: probeHealth(view, first),
    explains: view.cells.filter(
      (testCase) =>
        failedWith(testCase, 'no-answer', 'store-unreachable', 'gateway-error', 'balancer-failed', 'node-not-reached') ||
        isBlocked(testCase) ||
        hasCode(testCase, 'store-unreachable'),
    ),
  });
}

/** Nodes that give no answer at all; where none does, the cause is looked for between them and us. */
export const unreachable: Rule = {
  id: 'unreachable',
  propose(view) {
    const nodes = nodesOf(view);
    const unreached = unreachableNodes(view);
    const silent = nodes.filter((node) => unreached.has(node));
    if (silent.length > 1 && silent.length === nodes.length) return [aboutAll(view, nodes)];
    return silent.map((node) => aboutNode(view, node, silent));
  },
};
