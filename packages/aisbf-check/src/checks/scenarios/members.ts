import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { fallbackOf } from '../../contracts/listings.js';
import type { Destination } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { end, type Judging } from '../core/judging.js';
import { completingRoutes } from '../core/nodes.js';
import { needMissing } from '../core/results.js';
import { ownCandidates } from '../probes/chat.js';
import { endpointOf } from './endpoint.js';

/** Whom a chat may reach, the selecting of an autoselect included. */
export interface Members {
  readonly members: readonly Member[];
  /** Ids of the members' providers; a user's own provider has no member, but an id of its own kind here. */
  readonly providers: readonly string[];
  /** The providers that may write the response, without those that only select. Left out: all providers. */
  readonly responders?: readonly string[];
  /** Every provider that an autoselect's listing names, also as its fallback or its selection model. Left out: all providers. */
  readonly listed?: readonly string[];
}

const reached = (members: readonly Member[]): Members => ({ members, providers: [...new Set(members.map(({ provider }) => provider))] });

/**
 * The released software does not tell an autoselect's selection model. It may be any provider, so those that the cluster file asks
 * directly anyway have to be in order before an autoselect is asked.
 */
const possibleSelectors = (ctx: CheckContext): readonly Member[] =>
  completingRoutes(ctx.cluster).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    return model?.kind === 'provider' ? [{ provider: model.id, model: model.model }] : [];
  });

function* autoselectMembers(ctx: CheckContext, to: Destination, id: string): Judging<Members> {
  const autoselects = yield* endpointOf(ctx, to, 'autoselects');
  const rotations = ctx.contract.rotationsOf((yield* endpointOf(ctx, to, 'rotations')).value);
  const chosen = ctx.contract.autoselectsOf(autoselects.value).get(id);
  if (chosen === undefined) return reached([]);
  const selectors = chosen.selector !== undefined ? [chosen.selector] : to.kind === 'neighbour' ? [] : possibleSelectors(ctx);
  const choices = chosen.rotations.flatMap((rotation) => rotations.get(rotation) ?? []);
  const providersOf = (route: string): readonly string[] => {
    const model = ctx.contract.parseModel(route);
    if (!rotations.has(route) && model?.kind === 'provider') return [model.id];
    return reached(rotations.get(route) ?? rotations.get(model?.id ?? '') ?? []).providers;
  };
  const routes = [...chosen.rotations, fallbackOf(autoselects.value, id) ?? ''];
  const listed = [...routes.flatMap(providersOf), ...(chosen.selector === undefined ? [] : [chosen.selector.provider])];
  return { ...reached([...choices, ...selectors]), responders: reached(choices).providers, listed };
}

/**
 * The providers a model may reach through that very destination, from its own listings. An id that the destination does not list reaches
 * nobody. Ends the test case where the listings cannot be read.
 */
export function* membersOf(ctx: CheckContext, to: Destination, model: ModelRef, identity: Identity): Judging<Members> {
  const own = ownCandidates(model, identity);
  if (own !== undefined) return { members: model.kind === 'provider' ? [{ provider: model.id, model: model.model }] : [], providers: own };
  if (model.kind === 'rotation')
    return reached(ctx.contract.rotationsOf((yield* endpointOf(ctx, to, 'rotations')).value).get(model.id) ?? []);
  if (model.kind === 'autoselect') return yield* autoselectMembers(ctx, to, model.id);
  const reason = `which providers ${model.kind} ${model.id} reaches is not listed anywhere`;
  return end(needMissing('the members of a user rotation', reason));
}
