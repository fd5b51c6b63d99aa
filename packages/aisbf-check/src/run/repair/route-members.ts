import { compact, intersection, union, uniq } from 'es-toolkit';
import { fallbackOf } from '../../contracts/listings.js';
import { modelName, parseModel } from '../../contracts/model-grammar.js';
import { providerControlsOf } from '../../diagnose/facts/controls.js';
import { jsonFrom, type NodeListings, nodeListings } from '../../diagnose/facts/node-listings.js';
import { specCalls } from '../../engine/spec-calls.js';
import type { RunView } from '../../judge/run-view.js';
import { memberName } from '../../model/member-result.js';

/** The routes as a run read them. All names are those of models, such as `rotation/support` or `alpha/small`. */
export interface RouteMembers {
  /** The models that specs and routes call. */
  readonly declared: readonly string[];
  /** Each route, with the members that any node lists. */
  readonly listed: Readonly<Record<string, readonly string[]>>;
  /** The kinds of route that some node did not list. */
  readonly unread: readonly string[];
  /** The providers that got a chat of their own. */
  readonly called: readonly string[];
}

const LISTINGS = [
  { kind: 'rotation', endpoint: 'rotations' },
  { kind: 'autoselect', endpoint: 'autoselects' },
] as const;

function* routesOn(view: RunView, { node, rotations, autoselects }: NodeListings): Iterable<readonly [string, readonly string[]]> {
  for (const [id, members] of rotations) yield [`rotation/${id}`, members.map(memberName)];
  const listing = jsonFrom(view, node, view.ctx.contract.endpoints.autoselects.path);
  for (const [id, { rotations: choices, selector }] of autoselects) {
    const members = compact([...choices, fallbackOf(listing, id), selector && memberName(selector)]);
    yield [`autoselect/${id}`, members.map((member) => (member.includes('/') ? member : `rotation/${member}`))];
  }
}

export function routeMembersOf(view: RunView): RouteMembers {
  const { cluster, contract } = view.ctx;
  const nodes = nodeListings(view);
  const listed: Record<string, readonly string[]> = {};
  for (const [route, members] of nodes.flatMap((node) => [...routesOn(view, node)])) listed[route] = union(listed[route] ?? [], members);
  const models = compact([...cluster.routes.map(({ model }) => parseModel(model)), ...specCalls(cluster).map(({ model }) => model)]);
  const unread = LISTINGS.filter(({ endpoint }) =>
    nodes.some(({ node }) => jsonFrom(view, node, contract.endpoints[endpoint].path) === undefined),
  );
  return {
    declared: uniq(models.map((model) => modelName(model))),
    listed,
    unread: unread.map(({ kind }) => kind),
    called: uniq(providerControlsOf(view).map(({ provider }) => provider)).toSorted(),
  };
}

/** Returns the routes with their members. A member can be a route too. */
function withMembers(routes: readonly string[], { listed }: RouteMembers): readonly string[] {
  const models = new Set(routes);
  for (const model of models) for (const member of listed[model] ?? []) models.add(member);
  return [...models];
}

/** A provider that got no chat, or that a node's list of models lacks, may still be a member. So only the listings of routes count. */
export function hasLeftItsRoutes(provider: string, earlier: RouteMembers, later: RouteMembers): boolean {
  const isOfProvider = (model: string): boolean => model.startsWith(`${provider}/`);
  const listedWithIt = Object.keys(earlier.listed).filter((route) => withMembers([route], earlier).some(isOfProvider));
  const declaredWithIt = intersection(listedWithIt, earlier.declared);
  // If no declared route listed it, it was called by its name or as a selector, and any route may still have it.
  const itsRoutes = declaredWithIt.length > 0 ? declaredWithIt : Object.keys(later.listed);
  const reached = withMembers([...itsRoutes, ...later.declared], later);
  // A listing omits the members that name no model, so an empty route may have some.
  const isUnknown = (model: string): boolean =>
    later.listed[model]?.length === 0 || later.unread.some((kind) => model.startsWith(`${kind}/`));
  const wasKnown = listedWithIt.length > 0 || earlier.declared.some(isOfProvider);
  const isRead = !later.unread.includes('rotation') && !reached.some(isUnknown);
  return wasKnown && isRead && !reached.some(isOfProvider) && !later.called.includes(provider);
}
