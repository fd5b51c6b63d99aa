import { difference } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { fallbackOf } from '../../contracts/listings.js';
import type { Destination } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { fetchEndpoint } from '../endpoint.js';
import { end, type Judging } from '../judging.js';
import { routesExpectedToSucceed } from '../nodes.js';
import { directProvidersOf } from '../probes/chat.js';
import { needMissing } from '../results.js';

/** The providers that a chat may reach. For an autoselect, they include the provider of the selector. */
export interface RouteProviders {
  readonly members: readonly Member[];
  /** The ids of the members' providers. A user's provider is not in `members`, but appears here as `user/<name>/<id>`. */
  readonly providers: readonly string[];
  /** The providers that may write the response. A provider that serves only as the selector is left out. Defaults to `providers`. */
  readonly responders?: readonly string[];
  /** The members of those providers. Defaults to `members`. */
  readonly responding?: readonly Member[];
  /** The responders that get a chat only after a member with a higher weight has failed. */
  readonly spares?: readonly string[];
  /** Every provider that an autoselect's listing names, including its fallback and its selector. Defaults to `providers`. */
  readonly listed?: readonly string[];
}

const fromMembers = (members: readonly Member[]): RouteProviders => ({
  members,
  providers: [...new Set(members.map(({ provider }) => provider))],
});

/** A rotation calls its members of the highest weight in turns. If a weight is unknown, any member may be the first. */
export function firstChoicesOf(members: readonly Member[]): readonly Member[] {
  const highest = Math.max(...members.map(({ weight = Number.NEGATIVE_INFINITY }) => weight));
  return members.filter(({ weight = highest }) => weight === highest);
}

const sparesOf = (rotations: readonly (readonly Member[])[]): readonly string[] =>
  difference(fromMembers(rotations.flat()).providers, fromMembers(rotations.flatMap(firstChoicesOf)).providers);

/**
 * Returns every provider that the cluster file calls directly. If a node's listing does not name the selector, any of these providers may
 * be the selector. All of them must then work before an autoselect is called.
 */
const possibleSelectors = (ctx: CheckContext): readonly Member[] =>
  routesExpectedToSucceed(ctx.cluster).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    return model?.kind === 'provider' ? [{ provider: model.id, model: model.model }] : [];
  });

function* autoselectMembers(ctx: CheckContext, to: Destination, id: string): Judging<RouteProviders> {
  const autoselects = yield* fetchEndpoint(ctx, to, 'autoselects');
  const rotations = ctx.contract.rotationsOf((yield* fetchEndpoint(ctx, to, 'rotations')).value);
  const autoselect = ctx.contract.autoselectsOf(autoselects.value).get(id);
  if (autoselect === undefined) return fromMembers([]);
  const selectorsOf = (): readonly Member[] => {
    if (autoselect.selector !== undefined) return [autoselect.selector];
    // The routes of the cluster file do not apply to a neighbour.
    return to.kind === 'neighbour' ? [] : possibleSelectors(ctx);
  };
  const selectors = selectorsOf();
  const selectable = autoselect.rotations.map((rotation) => rotations.get(rotation) ?? []);
  const selectableMembers = selectable.flat();
  // A route of an autoselect is a rotation's id, or a model name that refers to a provider or a rotation.
  const providersOf = (route: string): readonly string[] => {
    const model = ctx.contract.parseModel(route);
    if (!rotations.has(route) && model?.kind === 'provider') return [model.id];
    const rotationMembers = rotations.get(route) ?? rotations.get(model?.id ?? '');
    return fromMembers(rotationMembers ?? []).providers;
  };
  const routes = [...autoselect.rotations, fallbackOf(autoselects.value, id) ?? ''];
  const listedSelectors = autoselect.selector === undefined ? [] : [autoselect.selector.provider];
  const listed = [...routes.flatMap(providersOf), ...listedSelectors];
  const responders = fromMembers(selectableMembers).providers;
  return {
    ...fromMembers([...selectableMembers, ...selectors]),
    responders,
    responding: selectableMembers,
    spares: sparesOf(selectable),
    listed,
  };
}

/**
 * Returns the providers that a model may reach, according to the destination's listings. A model that is not listed reaches none. Ends the
 * test case if the listings cannot be read.
 */
export function* fetchRouteProviders(ctx: CheckContext, to: Destination, model: ModelRef, identity: Identity): Judging<RouteProviders> {
  const direct = directProvidersOf(model, identity);
  if (direct !== undefined)
    return { members: model.kind === 'provider' ? [{ provider: model.id, model: model.model }] : [], providers: direct };
  if (model.kind === 'rotation') {
    const listing = yield* fetchEndpoint(ctx, to, 'rotations');
    const members = ctx.contract.rotationsOf(listing.value).get(model.id) ?? [];
    return { ...fromMembers(members), spares: sparesOf([members]) };
  }
  if (model.kind === 'autoselect') return yield* autoselectMembers(ctx, to, model.id);
  const reason = `which providers ${model.kind} ${model.id} reaches is not listed anywhere`;
  return end(needMissing('the members of a user rotation', reason));
}
