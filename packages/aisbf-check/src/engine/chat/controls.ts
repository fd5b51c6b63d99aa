import { groupBy, partition, sum, uniq } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { memoizePerObject } from '../../model/once.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging, observe, observeAll, together } from '../judging.js';
import { identityOf, nodesReachedThrough, probedNodes, routesExpectedToSucceed } from '../nodes.js';
import { chatRequest } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { sendAndClassifyChat } from './chat-targets.js';
import { isIdentityRejected } from './identity-rejected.js';
import { fetchRouteProviders } from './members.js';

// A control chat calls the provider of one member directly, to show whether that provider works.

type Caller = { readonly identity: Identity; readonly model: ModelRef };

function canCall(ctx: CheckContext, { identity, model }: Caller): boolean {
  const hasChatEndpoint = ctx.contract.chatTarget(model, identity) !== undefined;
  return hasChatEndpoint && ctx.contract.serves(model, identity);
}

/** Returns the callers of the cluster file's direct routes, by provider. The result is cached, because every chat of a rotation needs it. */
const declaredCallers = memoizePerObject((ctx: CheckContext): Readonly<Partial<Record<string, readonly Caller[]>>> => {
  const direct = routesExpectedToSucceed(ctx.cluster).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    if (model?.kind !== 'provider') return [];
    return route.identities.flatMap((id) => {
      const identity = identityOf(ctx.cluster, id);
      return identity === undefined ? [] : [{ identity, model }];
    });
  });
  return groupBy(direct, ({ model }) => model.id);
});

/** Returns the possible callers of a member, best first: declared routes with the member's model, other declared routes, then any identity. */
function rankedCallers(ctx: CheckContext, to: Destination, member: Member): readonly Caller[] {
  const model: ModelRef = { kind: 'provider', id: member.provider, model: member.model };
  // Only the identity in its `probe` setting is valid on a neighbour.
  if (to.kind === 'neighbour') {
    const probe = ctx.cluster.neighbours.find((neighbour) => neighbour.name === to.name)?.probe;
    return probe === undefined ? [] : [{ identity: probe.identity, model }];
  }
  const declared = declaredCallers(ctx)[member.provider] ?? [];
  const hasMembersModel = (caller: Caller): boolean => caller.model.kind === 'provider' && caller.model.model === member.model;
  const [withMembersModel, withOtherModel] = partition(declared, hasMembersModel);
  const usersLast = ctx.cluster.identities.toSorted((a, b) => Number(a.kind === 'user') - Number(b.kind === 'user'));
  return [...withMembersModel, ...withOtherModel, ...usersLast.map((identity) => ({ identity, model }))];
}

/** Builds the control chat for a member, with the best caller that the destination accepts. The list is empty if nobody can call it. */
function* controlChatOf(ctx: CheckContext, to: Destination, member: Member, nth?: string): Judging<readonly HttpRequest[]> {
  const candidates = rankedCallers(ctx, to, member).filter((caller) => canCall(ctx, caller));
  // If the destination rejects every caller, the best one is used anyway.
  let chosen = candidates[0];
  for (const caller of candidates) {
    if (yield* isIdentityRejected(ctx, to, caller.identity)) continue;
    chosen = caller;
    break;
  }
  if (chosen === undefined) return [];
  const request = chatRequest(ctx, { to, ...chosen, providers: [member.provider], ...omitUndefined({ nth }) });
  return request === undefined ? [] : [request];
}

/** The control chat of a provider on one node. If the run shares chats, `shared` is sent in its place. */
interface Control {
  readonly own: HttpRequest;
  readonly shared: HttpRequest | undefined;
}

/** The provider's name chooses the node, so that all routes share its control chat, and one node does not get the chats of all providers. */
function sharedControlNode(ctx: CheckContext, provider: string): Destination | undefined {
  const nodes = probedNodes(ctx.cluster);
  const node = nodes[sum([...Buffer.from(provider)]) % nodes.length];
  return node && toNode(node.id);
}

/** One chat for each provider, over a declared direct route if there is one. A provider that no identity can call directly gets none. */
function* controlsFor(ctx: CheckContext, to: Destination, members: readonly Member[]): Judging<readonly Control[]> {
  // In a Map the last entry for a key wins, so the members are reversed to keep the first one of each provider.
  const memberByProvider = new Map(members.toReversed().map((member) => [member.provider, member]));
  const firstMemberPerProvider = [...memberByProvider.values()].toReversed();
  const controls = yield* together(
    firstMemberPerProvider.map(function* (member): Judging<readonly Control[]> {
      const chats = yield* controlChatOf(ctx, to, member);
      const sharedNode = ctx.sharedChats !== undefined && to.kind === 'node' ? sharedControlNode(ctx, member.provider) : undefined;
      const [shared] = sharedNode === undefined ? [] : yield* controlChatOf(ctx, sharedNode, member);
      return chats.map((own) => ({ own, shared }));
    }),
  );
  return controls.flat();
}

/** A shared chat that does not complete may have failed because of its node, so each node then needs its own. */
function* sendControl({ own, shared }: Control): Judging<HttpRequest> {
  if (shared !== undefined && (yield* sendAndClassifyChat(shared))?.code === 'completed') return shared;
  yield* observe(own);
  return own;
}

/** Sends the control chats of these members, and returns the chat that decided for each provider. */
export function* sendControlChats(ctx: CheckContext, to: Destination, members: readonly Member[]): Judging<readonly HttpRequest[]> {
  return yield* together((yield* controlsFor(ctx, to, members)).map(sendControl));
}

/** Sends one more chat to each of these members whose control chat has completed. `nth` tells the repeats apart. */
export function* repeatControlChats(ctx: CheckContext, to: Destination, members: readonly Member[], nth: string): Judging<void> {
  for (const member of members) {
    const [control] = yield* sendControlChats(ctx, to, [member]);
    if (control === undefined || (yield* sendAndClassifyChat(control))?.code !== 'completed') continue;
    const repeats = yield* controlChatOf(ctx, to, member, nth);
    yield* observeAll(repeats.map((repeat) => ({ ...repeat, isOptional: true })));
  }
}

/** Hands a declared call to the scheduler together with the control chats of its members, so that the scheduler can send the call first. */
export function* callWithControls(
  ctx: CheckContext,
  to: Destination,
  { identity, model }: Caller,
  call: (providers: readonly string[]) => Judging<unknown>,
): Judging<void> {
  const listings = yield* together(
    nodesReachedThrough(ctx, to).map(function* (node) {
      const listing = yield* attempt(fetchRouteProviders(ctx, toNode(node), model, identity));
      if (listing.kind === 'ended') return [];
      return [{ ...listing.value, controls: yield* controlsFor(ctx, toNode(node), listing.value.members) }];
    }),
  );
  const providers = uniq(listings.flat().flatMap((listing) => listing.providers));
  if (providers.length > 0) yield* together([call(providers), ...listings.flat().flatMap(({ controls }) => controls.map(sendControl))]);
}
