import type { UserAnswer } from './answers.js';
import type { NodeSight, TokenSight, UserSight } from './discovery/observations.js';

/** A model that apps may call. */
export interface RouteProposal {
  readonly model: string;
  readonly kind: 'autoselect' | 'rotation' | 'model' | 'own';
  /** How many of the nodes that list anything list it. */
  readonly nodes: number;
  /** True for a rotation or autoselect that has no members on any node that showed them. */
  readonly isEmpty?: true;
}

const LISTED_AS = /^(autoselect|rotation)\//;

/** Models of one node: its public page names rotations and autoselects, its listing to a global token the models of providers. */
function modelsOf(node: NodeSight, token: TokenSight | undefined): readonly [string, RouteProposal['kind']][] {
  const models = (token?.models ?? []).filter((id) => !LISTED_AS.test(id) && id.includes('/'));
  return [
    ...node.autoselects.map((id): [string, RouteProposal['kind']] => [`autoselect:${id}`, 'autoselect']),
    ...node.rotations.map((id): [string, RouteProposal['kind']] => [`rotation:${id}`, 'rotation']),
    ...models.map((id): [string, RouteProposal['kind']] => [id, 'model']),
  ];
}

/** A route with members on some node is no leftover: the nodes differ, and a run should report that. */
function isEmptyEverywhere(model: string, nodes: readonly NodeSight[], tokens: readonly TokenSight[], user?: UserSight): boolean {
  const verdicts = nodes.flatMap((node) => {
    const token = tokens.find(({ url }) => url === node.url);
    const isListed = modelsOf(node, token).some(([listed]) => listed === model);
    return isListed ? (token?.emptyRoutes?.includes(model) ?? []) : [];
  });
  return verdicts.length > 0 ? verdicts.every(Boolean) : user?.emptyRoutes?.includes(model) === true;
}

const ORDER = { autoselect: 0, rotation: 1, own: 2, model: 3 } as const;

/** All that the nodes list, autoselects first, with the number of nodes that list it. */
export function proposeRoutes(nodes: readonly NodeSight[], tokens: readonly TokenSight[], user?: UserSight): readonly RouteProposal[] {
  const counted = new Map<string, RouteProposal>();
  for (const node of nodes) {
    const token = tokens.find(({ url }) => url === node.url);
    for (const [model, kind] of modelsOf(node, token)) counted.set(model, { model, kind, nodes: (counted.get(model)?.nodes ?? 0) + 1 });
  }
  for (const model of user?.routes ?? []) counted.set(model, { model, kind: 'own', nodes: 1 });
  const isEmpty = (model: string): boolean => isEmptyEverywhere(model, nodes, tokens, user);
  return [...counted.values()]
    .map((proposal): RouteProposal => (isEmpty(proposal.model) ? { ...proposal, isEmpty: true } : proposal))
    .sort((a, b) => ORDER[a.kind] - ORDER[b.kind] || a.model.localeCompare(b.model));
}

/** Most routes that are written without anybody having chosen them. */
const MAX = 12;

/** Routes to write where nobody chooses: autoselects and rotations, which apps call, then the user's own; models only where there is nothing else. Empty routes are left out. */
export function routesToWrite(proposals: readonly RouteProposal[]): readonly string[] {
  const usable = proposals.filter(({ isEmpty }) => !isEmpty);
  const named = usable.filter(({ kind }) => kind !== 'model');
  return (named.length > 0 ? named : usable).slice(0, MAX).map(({ model }) => model);
}

/** Whether anybody is known to be able to call it: what is global needs a global token, or a user of role admin. */
export const isCallable = (kind: RouteProposal['kind'], globalToken: string | undefined, user: UserAnswer | undefined): boolean =>
  kind === 'own' ? user !== undefined : globalToken !== undefined || user?.role === 'admin';

/** The same where a user's role is not known: then a person may know. */
export const mayBeCallable = (kind: RouteProposal['kind'], globalToken: string | undefined, user: UserAnswer | undefined): boolean =>
  isCallable(kind, globalToken, user) || (user !== undefined && user.role === undefined);
