import { groupBy, partition } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { memoizePerObject } from '../../model/once.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import type { Judging } from '../judging.js';
import { identityOf, routesExpectedToSucceed } from '../nodes.js';
import { chatRequest } from '../probes/chat.js';
import { isIdentityRejected } from './identity-rejected.js';

// A control chat calls the provider of one member directly, to show whether that provider works.

/** A control chat has this variant if it repeats a failed one on the same node. */
export const REPEATED_CONTROL = 'after its failure';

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
export function* controlChatOf(ctx: CheckContext, to: Destination, member: Member, nth?: string): Judging<readonly HttpRequest[]> {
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

export const resetVariant = (key: string): string => `reset after ${key}`;
