import { groupBy } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { oncePer } from '../../model/once.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, together } from '../core/judging.js';
import { completingRoutes, identityOf } from '../core/nodes.js';
import { chatRequest } from '../probes/chat.js';
import { isRefusedThere } from './door.js';

type Caller = { readonly identity: Identity; readonly model: ModelRef };

const canCall = (ctx: CheckContext, { identity, model }: Caller): boolean =>
  ctx.contract.chatTarget(model, identity) !== undefined && ctx.contract.serves(model, identity);

/** Who is declared to call a provider directly, by the provider. Every chat of a rotation asks for it. */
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

/** Declared direct routes to the provider first, the member's own model first among them. */
function callers(ctx: CheckContext, to: Destination, member: Member): readonly Caller[] {
  const model: ModelRef = { kind: 'provider', id: member.provider, model: member.model };
  if (to.kind === 'neighbour') {
    const probe = ctx.cluster.neighbours.find((neighbour) => neighbour.name === to.name)?.probe;
    return probe === undefined ? [] : [{ identity: probe.identity, model }];
  }
  const declared = declaredCallers(ctx)[member.provider] ?? [];
  const sameModel = (caller: Caller): number => (caller.model.kind === 'provider' && caller.model.model === member.model ? 0 : 1);
  const byKind = ctx.cluster.identities.toSorted((a, b) => Number(a.kind === 'user') - Number(b.kind === 'user'));
  return [...declared.toSorted((a, b) => sameModel(a) - sameModel(b)), ...byKind.map((identity) => ({ identity, model }))];
}

function* controlOf(ctx: CheckContext, to: Destination, member: Member): Judging<readonly HttpRequest[]> {
  const able = callers(ctx, to, member).filter((caller) => canCall(ctx, caller));
  let chosen = able[0];
  for (const caller of able) {
    if (yield* isRefusedThere(ctx, to, caller.identity)) continue;
    chosen = caller;
    break;
  }
  if (chosen === undefined) return [];
  const request = chatRequest(ctx, { to, ...chosen, providers: [member.provider] });
  return request === undefined ? [] : [request];
}

/**
 * A direct chat for each provider among the members, through that destination: the declared direct route's own probe where there is one,
 * else `provider/model` by the first identity that can. Providers that nobody can address directly have none.
 */
export function* controlsFor(ctx: CheckContext, to: Destination, members: readonly Member[]): Judging<readonly HttpRequest[]> {
  const firsts = [...new Map(members.toReversed().map((member) => [member.provider, member])).values()].toReversed();
  return (yield* together(firsts.map((member) => controlOf(ctx, to, member)))).flat();
}
