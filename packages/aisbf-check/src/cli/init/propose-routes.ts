import type { UserAnswer } from './answers.js';
import type { DiscoveredNode, TokenResult, UserListing } from './discovery/observations.js';

export interface RouteProposal {
  readonly model: string;
  /** `model` is one model of a provider, and `own` is a user's private route. */
  readonly kind: 'autoselect' | 'rotation' | 'model' | 'own';
  readonly nodes: number;
  readonly isEmpty?: true;
}

const GROUP_PREFIX = /^(autoselect|rotation)\//;

function routesOfNode(node: DiscoveredNode, tokenResult: TokenResult | undefined): readonly Pick<RouteProposal, 'model' | 'kind'>[] {
  const providerModels = (tokenResult?.models ?? []).filter((id) => !GROUP_PREFIX.test(id) && id.includes('/'));
  return [
    ...node.autoselects.map((id) => ({ model: `autoselect/${id}`, kind: 'autoselect' as const })),
    ...node.rotations.map((id) => ({ model: `rotation/${id}`, kind: 'rotation' as const })),
    ...providerModels.map((model) => ({ model, kind: 'model' as const })),
  ];
}

/** Returns true if a group is empty on every node that showed its members. A partly empty group stays in the file, so that a run reports it. */
function isEmptyEverywhere(
  model: string,
  nodes: readonly DiscoveredNode[],
  tokenResults: readonly TokenResult[],
  user?: UserListing,
): boolean {
  const isEmptyByNode: boolean[] = [];
  for (const node of nodes) {
    const tokenResult = tokenResults.find(({ url }) => url === node.url);
    const isListed = routesOfNode(node, tokenResult).some((listed) => listed.model === model);
    if (isListed && tokenResult?.emptyRoutes !== undefined) isEmptyByNode.push(tokenResult.emptyRoutes.includes(model));
  }
  if (isEmptyByNode.length > 0) return isEmptyByNode.every(Boolean);
  // No global token showed the members, so the user's listing decides.
  return user?.emptyRoutes?.includes(model) === true;
}

const KIND_ORDER = { autoselect: 0, rotation: 1, own: 2, model: 3 } as const;

export function proposeRoutes(
  nodes: readonly DiscoveredNode[],
  tokenResults: readonly TokenResult[],
  user?: UserListing,
): readonly RouteProposal[] {
  const proposalByModel = new Map<string, RouteProposal>();
  for (const node of nodes) {
    const tokenResult = tokenResults.find(({ url }) => url === node.url);
    for (const { model, kind } of routesOfNode(node, tokenResult)) {
      const nodesSoFar = proposalByModel.get(model)?.nodes ?? 0;
      proposalByModel.set(model, { model, kind, nodes: nodesSoFar + 1 });
    }
  }
  for (const model of user?.routes ?? []) proposalByModel.set(model, { model, kind: 'own', nodes: 1 });
  const isEmpty = (model: string): boolean => isEmptyEverywhere(model, nodes, tokenResults, user);
  return [...proposalByModel.values()]
    .map((proposal): RouteProposal => (isEmpty(proposal.model) ? { ...proposal, isEmpty: true } : proposal))
    .sort((a, b) => KIND_ORDER[a.kind] - KIND_ORDER[b.kind] || a.model.localeCompare(b.model, 'en'));
}

const MAX_DEFAULT_ROUTES = 12;

export function routesToWrite(proposals: readonly RouteProposal[]): readonly string[] {
  const usable = proposals.filter(({ isEmpty }) => !isEmpty);
  const preferred = usable.filter(({ kind }) => kind !== 'model');
  return (preferred.length > 0 ? preferred : usable).slice(0, MAX_DEFAULT_ROUTES).map(({ model }) => model);
}

/** A global route needs a global token or a user with the role admin. */
export const isCallable = (kind: RouteProposal['kind'], globalToken: string | undefined, user: UserAnswer | undefined): boolean =>
  kind === 'own' ? user !== undefined : globalToken !== undefined || user?.role === 'admin';

/** Like {@link isCallable}, but also true if the user's role is unknown. The operator who runs `init` may know that the user is an admin. */
export const mayBeCallable = (kind: RouteProposal['kind'], globalToken: string | undefined, user: UserAnswer | undefined): boolean =>
  isCallable(kind, globalToken, user) || (user !== undefined && user.role === undefined);
