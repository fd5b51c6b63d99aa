import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { fallbackOf } from '../../contracts/listings.js';
import type { Destination } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { end, type Judging } from '../core/judging.js';
import { completingRoutes } from '../core/nodes.js';
import { needMissing } from '../core/results.js';
import { directProvidersOf } from '../probes/chat.js';
import { endpointOf } from './endpoint.js';

/** The providers that a chat may reach, including the one that an autoselect calls to choose a model. */
export interface Members {
  readonly members: readonly Member[];
  /** The ids of the members' providers. A user's provider is not in `members`, but appears here as `user/<name>/<id>`. */
  readonly providers: readonly string[];
  /** The providers that may write the response, without those that only select. Defaults to `providers`. */
  readonly responders?: readonly string[];
  /** Every provider that an autoselect's listing names, including its fallback and its selection model. Defaults to `providers`. */
  readonly listed?: readonly string[];
}

const withProviders = (members: readonly Member[]): Members => ({
  members,
  providers: [...new Set(members.map(({ provider }) => provider))],
});

/**
 * AISBF does not list an autoselect's selection model, so it may be any provider. All providers that the cluster file calls directly must
 * therefore work before an autoselect is called.
 */
const possibleSelectors = (ctx: CheckContext): readonly Member[] =>
  completingRoutes(ctx.cluster).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    return model?.kind === 'provider' ? [{ provider: model.id, model: model.model }] : [];
  });

function* autoselectMembers(ctx: CheckContext, to: Destination, id: string): Judging<Members> {
  const autoselects = yield* endpointOf(ctx, to, 'autoselects');
  const rotations = ctx.contract.rotationsOf((yield* endpointOf(ctx, to, 'rotations')).value);
  const autoselect = ctx.contract.autoselectsOf(autoselects.value).get(id);
  if (autoselect === undefined) return withProviders([]);
  const selectors = autoselect.selector !== undefined ? [autoselect.selector] : to.kind === 'neighbour' ? [] : possibleSelectors(ctx);
  const choices = autoselect.rotations.flatMap((rotation) => rotations.get(rotation) ?? []);
  const providersOf = (route: string): readonly string[] => {
    const model = ctx.contract.parseModel(route);
    if (!rotations.has(route) && model?.kind === 'provider') return [model.id];
    return withProviders(rotations.get(route) ?? rotations.get(model?.id ?? '') ?? []).providers;
  };
  const routes = [...autoselect.rotations, fallbackOf(autoselects.value, id) ?? ''];
  const listed = [...routes.flatMap(providersOf), ...(autoselect.selector === undefined ? [] : [autoselect.selector.provider])];
  return { ...withProviders([...choices, ...selectors]), responders: withProviders(choices).providers, listed };
}

/**
 * Returns the providers that a model may reach, according to the destination's listings. A model that is not listed reaches none. Ends the
 * test case if the listings cannot be read.
 */
export function* membersOf(ctx: CheckContext, to: Destination, model: ModelRef, identity: Identity): Judging<Members> {
  const direct = directProvidersOf(model, identity);
  if (direct !== undefined)
    return { members: model.kind === 'provider' ? [{ provider: model.id, model: model.model }] : [], providers: direct };
  if (model.kind === 'rotation')
    return withProviders(ctx.contract.rotationsOf((yield* endpointOf(ctx, to, 'rotations')).value).get(model.id) ?? []);
  if (model.kind === 'autoselect') return yield* autoselectMembers(ctx, to, model.id);
  const reason = `which providers ${model.kind} ${model.id} reaches is not listed anywhere`;
  return end(needMissing('the members of a user rotation', reason));
}
