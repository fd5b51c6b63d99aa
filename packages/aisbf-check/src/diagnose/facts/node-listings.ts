import type { Contract } from '../../contracts/contract.js';
import { emptyAutoselects, hasNoProviders, rotationPath, rotationsListedEmpty } from '../../contracts/empty-routes.js';
import { responseView } from '../../contracts/http-response.js';
import { rootSchema } from '../../contracts/schemas.js';
import { directChatsOn, failedWith, isPassedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { exchangesWith } from './exchanges.js';

/** Each node has these in its own files. */
export interface ConfigItem {
  readonly kind: 'provider' | 'rotation' | 'autoselect';
  readonly id: string;
}

/** The configuration that one node listed. If the node did not serve a listing, that listing is empty here. */
export interface NodeListings {
  readonly node: string;
  /** The ids that the node lists at `GET /`. Undefined if the node did not serve that page. */
  readonly ids: Readonly<Record<ConfigItem['kind'], readonly string[]>> | undefined;
  readonly rotations: ReturnType<Contract['rotationsOf']>;
  readonly autoselects: ReturnType<Contract['autoselectsOf']>;
  /** Maps the {@link itemName} of each rotation and autoselect to whether it lacks members. The value is undefined if that is unknown. */
  readonly isEmpty: ReadonlyMap<string, boolean | undefined>;
}

export const itemName = ({ kind, id }: ConfigItem): string => `${kind} ${id}`;

export const declaredItems = ({ ctx: { cluster, contract } }: RunView): readonly { readonly route: string; readonly item: ConfigItem }[] =>
  cluster.routes.flatMap((route) => {
    const model = contract.parseModel(route.model);
    if (model?.kind !== 'provider' && model?.kind !== 'rotation' && model?.kind !== 'autoselect') return [];
    return { route: route.id, item: { kind: model.kind, id: model.id } };
  });

export function jsonFrom(view: RunView, node: string, path: string): unknown {
  const exchange = exchangesWith(view, node).find(({ request, http }) => request.path === path && http.status === 200);
  return exchange === undefined ? undefined : responseView(exchange.http).json;
}

/** A node may list a rotation without models although it has providers. The configuration decides, or else the chats. Undefined means unknown. */
function isEmptyRotation(view: RunView, node: string, rotation: string): boolean | undefined {
  const byConfiguration = hasNoProviders(jsonFrom(view, node, rotationPath(rotation)));
  if (byConfiguration !== undefined) return byConfiguration;
  const routes = declaredItems(view)
    .filter(({ item }) => item.kind === 'rotation' && item.id === rotation)
    .map(({ route }) => route);
  const chats = directChatsOn(view, node).filter((chat) => routes.includes(chat.cell.route ?? ''));
  if (chats.some(isPassedCase)) return false;
  return chats.some((chat) => failedWith(chat, 'all-providers-failed')) ? true : undefined;
}

function listingsOfNode(view: RunView, node: string): NodeListings {
  const { contract } = view.ctx;
  const root = rootSchema.safeParse(jsonFrom(view, node, contract.endpoints.root.path)).data;
  const rotationsJson = jsonFrom(view, node, contract.endpoints.rotations.path);
  const rotations = contract.rotationsOf(rotationsJson);
  const autoselects = contract.autoselectsOf(jsonFrom(view, node, contract.endpoints.autoselects.path));
  // This map has only the rotations that are listed without models.
  const isReallyEmpty = new Map(rotationsListedEmpty(rotations).map((id) => [id, isEmptyRotation(view, node, id)]));
  const surelyEmptyRotations = [...isReallyEmpty.keys()].filter((id) => isReallyEmpty.get(id) === true);
  const possiblyEmptyRotations = [...isReallyEmpty.keys()].filter((id) => isReallyEmpty.get(id) !== false);
  const surelyEmptyAutoselects = emptyAutoselects(autoselects, surelyEmptyRotations);
  const possiblyEmptyAutoselects = emptyAutoselects(autoselects, possiblyEmptyRotations);
  const isEmpty = new Map<string, boolean | undefined>();
  for (const id of rotations.keys()) isEmpty.set(itemName({ kind: 'rotation', id }), isReallyEmpty.has(id) ? isReallyEmpty.get(id) : false);
  for (const id of autoselects.keys()) {
    const isUndecided = possiblyEmptyAutoselects.includes(id) || rotationsJson === undefined;
    const name = itemName({ kind: 'autoselect', id });
    if (surelyEmptyAutoselects.includes(id)) isEmpty.set(name, true);
    else isEmpty.set(name, isUndecided ? undefined : false);
  }
  return {
    node,
    ids: root && { provider: root.providers, rotation: root.rotations, autoselect: root.autoselect },
    rotations,
    autoselects,
    isEmpty,
  };
}

export const nodeListings = memoizePerObject((view: RunView): readonly NodeListings[] =>
  probedNodesOf(view).map((node) => listingsOfNode(view, node)),
);

/** Returns the state of an item on a node. `listed` means that the node names it, but did not show its members. */
export function itemStateIn(listings: NodeListings, item: ConfigItem): 'usable' | 'listed' | 'empty' | 'missing' | 'unknown' {
  const isEmpty = listings.isEmpty.get(itemName(item));
  if (isEmpty !== undefined) return isEmpty ? 'empty' : 'usable';
  if (listings.ids === undefined) return 'unknown';
  if (!listings.ids[item.kind].includes(item.id)) return 'missing';
  return item.kind === 'provider' ? 'usable' : 'listed';
}

export function kindsThatNoNodeHas(view: RunView): readonly ConfigItem['kind'][] {
  const pages = nodeListings(view).flatMap(({ ids }) => ids ?? []);
  const kinds = ['provider', 'rotation', 'autoselect'] as const;
  return pages.length === 0 ? [] : kinds.filter((kind) => pages.every((ids) => ids[kind].length === 0));
}
