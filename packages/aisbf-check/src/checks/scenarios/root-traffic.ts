import type { CheckContext } from '../core/check.js';
import { type Judging, observeAll, together } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { sharedAcrossCases } from '../core/shared.js';
import { fromExistingResponses } from '../core/without-sending.js';
import { balancerRootRequests, directRootRequests } from './balancer-roots.js';
import { emptyBalancerChats, emptyDirectChats, isRootClosed } from './closed-root.js';
import { fingerprintsOf, type Origin, originOf, type ResponseFingerprints, uniqueNodes } from './response-origin.js';
import { isEvidenceOfTarget, type RootRequest, sendRootRequests } from './root-request.js';

/** A request through the balancer, with the evidence of which node served it. */
export type BalancedRequest = RootRequest & Origin;

/** The responses to the same request (`GET /`) through the balancer and from each node directly. */
export interface RootTraffic {
  /** All requests through the balancer. */
  readonly sent: readonly RootRequest[];
  /** The requests through the balancer, except those that were skipped or failed on this machine. */
  readonly balanced: readonly BalancedRequest[];
  /** The direct requests by node: first the one that all checks share, then those on new connections. */
  readonly direct: ReadonlyMap<string, readonly RootRequest[]>;
  /** The nodes whose response differs from that of every other node. */
  readonly unique: ReadonlySet<string>;
  /**
   * Upstream names (the balancer's names for its backends) that are not in the cluster file but may be aliases of its nodes. They are no
   * fault: they only show that a node's `upstream` key is missing from the file.
   */
  readonly maybeNodes: ReadonlySet<string>;
  /** The fingerprints of the nodes' responses. */
  readonly prints: ResponseFingerprints;
  /** The balancer's response if it does not expose the root. The other fields then describe empty chats, or are empty if no identity may chat. */
  readonly closedRoot?: RootRequest;
}

const NONE: ReadonlySet<string> = new Set();

/**
 * Returns the unknown upstream names that may be aliases of nodes. If the balancer named no known node, every unknown name may be an alias.
 * Otherwise only the names with correct responses may be, and only if there are no more unknown names than nodes that were never named.
 */
function namesThatMayBeNodes(ctx: CheckContext, balanced: readonly BalancedRequest[]): ReadonlySet<string> {
  const unknownUpstreams = balanced.flatMap(({ http, verdict: problem, isForeign }) => {
    const upstream = http?.servedBy;
    if (upstream === undefined || upstream.node !== undefined) return [];
    return [{ name: upstream.raw, isBad: problem !== undefined || isForeign }];
  });
  const names = new Set(unknownUpstreams.map(({ name }) => name));
  const seenNodes = new Set(balanced.flatMap(({ http }) => http?.servedBy?.node ?? []));
  // If no name belongs to a node, the balancer has its own names for them: containers, pods or hashes.
  if (seenNodes.size === 0) return names;
  const unseenNodes = probedNodes(ctx.cluster).filter(({ id }) => !seenNodes.has(id));
  if (names.size > unseenNodes.length) return NONE;
  for (const { name, isBad } of unknownUpstreams) if (isBad) names.delete(name);
  return names;
}

/** Adds to each request which node served it, and drops the requests that are no evidence about the balancer. */
export const withServingNodes = (prints: ResponseFingerprints, sent: readonly RootRequest[]): readonly BalancedRequest[] =>
  sent.filter(isEvidenceOfTarget).map((request) => {
    const origin = request.http === undefined ? { isForeign: false } : originOf(prints, request.http);
    return { ...request, ...origin };
  });

const fingerprintsFrom = (direct: RootTraffic['direct']): ResponseFingerprints =>
  fingerprintsOf(new Map([...direct].map(([node, requests]) => [node, requests.flatMap(({ http }) => http ?? [])])));

/** Collects the traffic with empty chats instead of `GET /`. The direct failure rate of the nodes still comes from their root requests. */
function* chatTraffic(ctx: CheckContext, nodes: readonly string[], roots: RootTraffic['direct']): Judging<RootTraffic> {
  const sent = yield* sendRootRequests(ctx, emptyBalancerChats(ctx));
  const chats = yield* together(nodes.map((node) => sendRootRequests(ctx, emptyDirectChats(ctx, node))));
  const prints = fingerprintsFrom(new Map(nodes.map((node, index) => [node, chats[index] ?? []])));
  const balanced = withServingNodes(prints, sent);
  return { sent, balanced, direct: roots, unique: uniqueNodes(prints), prints, maybeNodes: namesThatMayBeNodes(ctx, balanced) };
}

/** Sends `GET /` through the balancer often enough to reach every node, and also to each node directly. All checks share the result. */
export const sendRootTraffic = sharedAcrossCases(
  // The cache key is constant, so this runs once for all test cases of a run.
  () => '',
  function* (ctx, _: undefined): Judging<RootTraffic> {
    const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
    const roots = balancerRootRequests(ctx);
    // The sequential requests go first, so that no other request of this run comes between them at the balancer.
    yield* observeAll([...nodes.flatMap((node) => directRootRequests(ctx, node)), ...roots.filter(({ inTurn }) => inTurn === true)]);
    const sent = yield* sendRootRequests(ctx, roots);
    const requests = yield* together(nodes.map((node) => sendRootRequests(ctx, directRootRequests(ctx, node))));
    const direct = new Map(nodes.map((node, index) => [node, requests[index] ?? []]));
    const prints = fingerprintsFrom(direct);
    const balanced = withServingNodes(prints, sent);
    const isRootHidden = yield* isRootClosed(ctx, balanced, [...direct.values()].flat());
    const closedRoot = isRootHidden ? balanced[0] : undefined;
    if (closedRoot !== undefined) {
      const chats = yield* chatTraffic(ctx, nodes, direct);
      // Fall back to the root requests if the chats could not be sent. Records of earlier versions have no such chats.
      if (chats.sent.length === 0 || chats.sent.some(isEvidenceOfTarget)) return { ...chats, closedRoot };
    }
    return { sent, balanced, direct, unique: uniqueNodes(prints), prints, maybeNodes: namesThatMayBeNodes(ctx, balanced) };
  },
);

/** Returns {@link RootTraffic.maybeNodes} from the requests that other checks have sent. It sends nothing itself. */
export const knownMaybeNodes = (ctx: CheckContext): Judging<ReadonlySet<string>> =>
  fromExistingResponses(ctx, function* (readOnlyCtx) {
    return (yield* sendRootTraffic(readOnlyCtx, undefined)).maybeNodes;
  });
