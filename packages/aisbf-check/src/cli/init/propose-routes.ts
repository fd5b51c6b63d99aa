import type { UserAnswer } from './answers.js';
import type { DiscoveredNode, TokenResult, UserListing } from './discovery/observations.js';

/**
 * A route that `init` proposes for the cluster file. A route is what a client names as its model: a provider's model, a group of models
 * (rotation or autoselect), or a route that belongs to the user (`own`).
 */
export interface RouteProposal {
  readonly model: string;
  readonly kind: 'autoselect' | 'rotation' | 'model' | 'own';
  /** The number of nodes that list this route. */
  readonly nodes: number;
  /** True for a group that has no members, on every node where its members could be read. */
  readonly isEmpty?: true;
}

const GROUP_PREFIX = /^(autoselect|rotation)\//;

/** Returns the routes of one node. Rotations and autoselects come from its public page, and provider models from its model listing. */
function modelsOf(node: DiscoveredNode, token: TokenResult | undefined): readonly Pick<RouteProposal, 'model' | 'kind'>[] {
  const providerModels = (token?.models ?? []).filter((id) => !GROUP_PREFIX.test(id) && id.includes('/'));
  return [
    ...node.autoselects.map((id) => ({ model: `autoselect:${id}`, kind: 'autoselect' as const })),
    ...node.rotations.map((id) => ({ model: `rotation:${id}`, kind: 'rotation' as const })),
    ...providerModels.map((model) => ({ model, kind: 'model' as const })),
  ];
}

/** Returns true if a group has no members on any node. A group that is empty on only some nodes is kept, so that a run reports it. */
function isEmptyEverywhere(model: string, nodes: readonly DiscoveredNode[], tokens: readonly TokenResult[], user?: UserListing): boolean {
  const isEmptyByNode: boolean[] = [];
  for (const node of nodes) {
    const token = tokens.find(({ url }) => url === node.url);
    const isListed = modelsOf(node, token).some((listed) => listed.model === model);
    if (isListed && token?.emptyRoutes !== undefined) isEmptyByNode.push(token.emptyRoutes.includes(model));
  }
  if (isEmptyByNode.length > 0) return isEmptyByNode.every(Boolean);
  // No global token showed the members, so the user's listing decides.
  return user?.emptyRoutes?.includes(model) === true;
}

const KIND_ORDER = { autoselect: 0, rotation: 1, own: 2, model: 3 } as const;

/**
 * Returns every route that the nodes list, autoselects first.
 * @param tokens the results of trying the global token on each node, with the models that the node lists
 */
export function proposeRoutes(
  nodes: readonly DiscoveredNode[],
  tokens: readonly TokenResult[],
  user?: UserListing,
): readonly RouteProposal[] {
  const counted = new Map<string, RouteProposal>();
  for (const node of nodes) {
    const token = tokens.find(({ url }) => url === node.url);
    for (const { model, kind } of modelsOf(node, token)) {
      const nodesSoFar = counted.get(model)?.nodes ?? 0;
      counted.set(model, { model, kind, nodes: nodesSoFar + 1 });
    }
  }
  for (const model of user?.routes ?? []) counted.set(model, { model, kind: 'own', nodes: 1 });
  const isEmpty = (model: string): boolean => isEmptyEverywhere(model, nodes, tokens, user);
  return [...counted.values()]
    .map((proposal): RouteProposal => (isEmpty(proposal.model) ? { ...proposal, isEmpty: true } : proposal))
    .sort((a, b) => KIND_ORDER[a.kind] - KIND_ORDER[b.kind] || a.model.localeCompare(b.model));
}

/** At most this many routes are written without the user choosing them. */
const MAX_DEFAULT_ROUTES = 12;

/** Chooses the default routes: autoselects, rotations and the user's own. Provider models are a fallback, and empty routes are skipped. */
export function routesToWrite(proposals: readonly RouteProposal[]): readonly string[] {
  const usable = proposals.filter(({ isEmpty }) => !isEmpty);
  const preferred = usable.filter(({ kind }) => kind !== 'model');
  return (preferred.length > 0 ? preferred : usable).slice(0, MAX_DEFAULT_ROUTES).map(({ model }) => model);
}

/** Returns true if a declared identity can call the route. A global route needs a global token or a user with the role admin. */
export const isCallable = (kind: RouteProposal['kind'], globalToken: string | undefined, user: UserAnswer | undefined): boolean =>
  kind === 'own' ? user !== undefined : globalToken !== undefined || user?.role === 'admin';

/** Like {@link isCallable}, but also true if the user's role is unknown, because the person in the dialog may know it. */
export const mayBeCallable = (kind: RouteProposal['kind'], globalToken: string | undefined, user: UserAnswer | undefined): boolean =>
  isCallable(kind, globalToken, user) || (user !== undefined && user.role === undefined);
