import { groupBy } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { oncePer } from '../../model/once.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, together } from '../core/judging.js';
import { completingRoutes, identityOf } from '../core/nodes.js';
import { chatRequest } from '../probes/chat.js';
import { isIdentityRejected } from './identity-rejected.js';

type Caller = { readonly identity: Identity; readonly model: ModelRef };

const canCall = (ctx: CheckContext, { identity, model }: Caller): boolean =>
  ctx.contract.chatTarget(model, identity) !== undefined && ctx.contract.serves(model, identity);

/** Indexes the declared direct callers by provider. It is cached, because every chat of a rotation needs it. */
const declaredCallers = oncePer((ctx: CheckContext): Readonly<Partial<Record<string, readonly Caller[]>>> => {
  const direct = completingRoutes(ctx.cluster).flatMap((route) => {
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
  if (to.kind === 'neighbour') {
    const probe = ctx.cluster.neighbours.find((neighbour) => neighbour.name === to.name)?.probe;
    return probe === undefined ? [] : [{ identity: probe.identity, model }];
  }
  const declared = declaredCallers(ctx)[member.provider] ?? [];
  const modelRank = (caller: Caller): number => (caller.model.kind === 'provider' && caller.model.model === member.model ? 0 : 1);
  const usersLast = ctx.cluster.identities.toSorted((a, b) => Number(a.kind === 'user') - Number(b.kind === 'user'));
  return [...declared.toSorted((a, b) => modelRank(a) - modelRank(b)), ...usersLast.map((identity) => ({ identity, model }))];
}

function* controlOf(ctx: CheckContext, to: Destination, member: Member): Judging<readonly HttpRequest[]> {
  const candidates = rankedCallers(ctx, to, member).filter((caller) => canCall(ctx, caller));
  let chosen = candidates[0];
  for (const caller of candidates) {
    if (yield* isIdentityRejected(ctx, to, caller.identity)) continue;
    chosen = caller;
    break;
  }
  if (chosen === undefined) return [];
  const request = chatRequest(ctx, { to, ...chosen, providers: [member.provider] });
  return request === undefined ? [] : [request];
}

/**
 * Builds the control chats of a rotation: one direct chat for each provider among its members, which shows whether that provider works.
 * A declared direct route is reused if there is one. Otherwise the first suitable identity requests `provider/model`. A provider that no
 * identity can call directly gets no control.
 */
export function* controlsFor(ctx: CheckContext, to: Destination, members: readonly Member[]): Judging<readonly HttpRequest[]> {
  const firstMemberPerProvider = [...new Map(members.toReversed().map((member) => [member.provider, member])).values()].toReversed();
  return (yield* together(firstMemberPerProvider.map((member) => controlOf(ctx, to, member)))).flat();
}
