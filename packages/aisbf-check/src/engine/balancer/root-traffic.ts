import type { CheckContext } from '../check.js';
import { type Judging, observeAll, together } from '../judging.js';
import { probedNodes } from '../nodes.js';
import { sharedAcrossCases } from '../shared.js';
import { fromExistingResponses } from '../without-sending.js';
import { balancerRootRequests, directRootRequests } from './balancer-roots.js';
import { emptyBalancerChats, emptyDirectChats, isRootClosed } from './closed-root.js';
import { fingerprintsOf, type Origin, originOf, type ResponseFingerprints, uniqueNodes } from './response-origin.js';
import { isEvidenceOfTarget, type RootRequest, sendRootRequests } from './root-request.js';

export type BalancedRequest = RootRequest & Origin;

export interface RootTraffic {
  readonly sent: readonly RootRequest[];
  readonly balanced: readonly BalancedRequest[];
  /** The direct requests by node. The first request of a node is shared by all checks, and the further requests use new connections. */
  readonly direct: ReadonlyMap<string, readonly RootRequest[]>;
  readonly unique: ReadonlySet<string>;
  /**
   * The balancer's names for backends (upstreams) that may be aliases of declared nodes. Such a name is no fault. It only shows that the
   * cluster file lacks the `upstream` key of a node.
   */
  readonly maybeNodes: ReadonlySet<string>;
  readonly prints: ResponseFingerprints;
  /**
   * The balancer's response to `GET /`, if the balancer does not expose that page. Empty chats are then sent through the balancer instead,
   * provided that an identity may chat.
   */
  readonly closedRoot?: RootRequest;
}

const NONE: ReadonlySet<string> = new Set();

function namesThatMayBeNodes(ctx: CheckContext, balanced: readonly BalancedRequest[]): ReadonlySet<string> {
  const unknownUpstreams = balanced.flatMap(({ http, result, isForeign }) => {
    const upstream = http?.servedBy;
    if (upstream === undefined || upstream.node !== undefined) return [];
    return [{ name: upstream.raw, isBad: result !== undefined || isForeign }];
  });
  const names = new Set(unknownUpstreams.map(({ name }) => name));
  const seenNodes = new Set(balanced.flatMap(({ http }) => http?.servedBy?.node ?? []));
  // The balancer never named a declared node, so it has its own names for the nodes: containers, pods or hashes.
  if (seenNodes.size === 0) return names;
  // Otherwise a name can only be the alias of a node that was never named, and only if its responses are correct.
  const unseenNodes = probedNodes(ctx.cluster).filter(({ id }) => !seenNodes.has(id));
  if (names.size > unseenNodes.length) return NONE;
  for (const { name, isBad } of unknownUpstreams) if (isBad) names.delete(name);
  return names;
}

export const withServingNodes = (fingerprints: ResponseFingerprints, sent: readonly RootRequest[]): readonly BalancedRequest[] =>
  sent.filter(isEvidenceOfTarget).map((request) => {
    const origin = request.http === undefined ? { isForeign: false } : originOf(fingerprints, request.http);
    return { ...request, ...origin };
  });

const fingerprintsFrom = (direct: RootTraffic['direct']): ResponseFingerprints =>
  fingerprintsOf(new Map([...direct].map(([node, requests]) => [node, requests.flatMap(({ http }) => http ?? [])])));

/** Collects the traffic with empty chats instead of `GET /`. The field `direct` keeps the `GET /` requests, for the nodes' failure rate. */
function* chatTraffic(ctx: CheckContext, nodes: readonly string[], directRoots: RootTraffic['direct']): Judging<RootTraffic> {
  const sent = yield* sendRootRequests(ctx, emptyBalancerChats(ctx));
  const chats = yield* together(nodes.map((node) => sendRootRequests(ctx, emptyDirectChats(ctx, node))));
  const prints = fingerprintsFrom(new Map(nodes.map((node, index) => [node, chats[index] ?? []])));
  const balanced = withServingNodes(prints, sent);
  return { sent, balanced, direct: directRoots, unique: uniqueNodes(prints), prints, maybeNodes: namesThatMayBeNodes(ctx, balanced) };
}

/** Sends `GET /` through the balancer often enough to reach every node, and also to each node directly. All checks share the result. */
export const sendRootTraffic = sharedAcrossCases(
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
      // If the chats could not be sent, the `GET /` requests are used after all. Stored runs of earlier versions have no such chats.
      if (chats.sent.length === 0 || chats.sent.some(isEvidenceOfTarget)) return { ...chats, closedRoot };
    }
    return { sent, balanced, direct, unique: uniqueNodes(prints), prints, maybeNodes: namesThatMayBeNodes(ctx, balanced) };
  },
);

/** Returns the upstream names that may be aliases of nodes. It sends nothing, and uses only the responses that other checks have received. */
export const knownMaybeNodes = (ctx: CheckContext): Judging<ReadonlySet<string>> =>
  fromExistingResponses(ctx, function* (readOnlyCtx) {
    return (yield* sendRootTraffic(readOnlyCtx, undefined)).maybeNodes;
  });
