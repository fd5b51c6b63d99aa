import { groupBy, uniq } from 'es-toolkit';
import { directChatsOn, isPassedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import {
  type ConfigItem,
  declaredItems,
  itemName,
  itemStateIn,
  kindsThatNodeLacks,
  type NodeListings,
  nodeListings,
} from './node-listings.js';

// Each node has its own configuration files, so nodes can drift apart. An item is one entry of these files: a provider, a rotation
// (whose members are providers) or an autoselect (whose members are rotations). A declared route is one that the cluster file lists.

/** Items that declared routes need, and that one set of nodes lacks while other nodes have them. */
export interface ConfigGap {
  /** A rotation or autoselect without members counts as lacking too. `isEmpty` is true if that is the case on some node. */
  readonly items: readonly (ConfigItem & { readonly isEmpty: boolean })[];
  readonly lacking: readonly string[];
  /** The nodes that have the item, unlike those in `lacking`. A gap of several items keeps this list of its first item only. */
  readonly having: readonly string[];
  /** Ids of the declared routes that need the items. */
  readonly routes: readonly string[];
  /** Set if the nodes in `lacking` have no item of this kind at all. */
  readonly emptyKind: ConfigItem['kind'] | undefined;
}

/** One node lacks one item. */
interface Absence {
  readonly node: string;
  /** The declared route that needs the item. */
  readonly route: string | undefined;
  readonly item: ConfigItem;
  readonly isEmpty: boolean;
  readonly emptyKind?: ConfigGap['emptyKind'];
}

/**
 * Finds the items that declared routes need and only some nodes have. The route needs the item, so the nodes without it are at fault even
 * if they are the majority. Items that the same nodes lack form one gap. A node without any rotation has a gap of its own, even if no
 * declared route needs one.
 *
 * @example
 * A route calls the rotation `support`, whose members are alpha and beta. aisbf-3 lists that rotation, but no provider beta.
 * The gap has the item `provider beta`, with `lacking: ['aisbf-3']` and `having: ['aisbf-1', 'aisbf-2']`.
 */
export function configGaps(view: RunView): readonly ConfigGap[] {
  const absences = nodeListings(view).flatMap((listings) => withEmptyKind(view, listings, absencesOn(view, listings)));
  const absencesByItem = groupBy(absences, ({ item, emptyKind }) => JSON.stringify([itemName(item), emptyKind]));
  const gaps = Object.values(absencesByItem).flatMap((absencesOfItem) => gapOfItem(view, absencesOfItem) ?? []);
  const gapsByLackingNodes = groupBy(gaps, ({ lacking, emptyKind }) => JSON.stringify([lacking, emptyKind]));
  return Object.values(gapsByLackingNodes).flatMap((gapsOfSameNodes) => mergeGaps(gapsOfSameNodes) ?? []);
}

/** `listings` is the configuration that one node reported through its API. */
function absencesOn(view: RunView, listings: NodeListings): readonly Absence[] {
  const { node } = listings;
  const absences: Absence[] = [];
  for (const { route, item: calledItem } of declaredItems(view)) {
    for (const item of itemsNeededFor(listings, calledItem)) {
      const state = itemStateIn(listings, item);
      const isLacking = state === 'missing' || state === 'empty';
      // Whatever the node lists, a completed chat proves that the called item exists. A member may have been skipped, so it stays unproven.
      const isProvenToExist = item === calledItem && hasCompletedChat(view, node, route);
      if (isLacking && !isProvenToExist) absences.push({ node, route, item, isEmpty: state === 'empty' });
    }
  }
  return absences;
}

/** Marks the absences of a node that has no item of their kind at all. */
function withEmptyKind(view: RunView, listings: NodeListings, absences: readonly Absence[]): readonly Absence[] {
  const { node } = listings;
  const emptyKinds = kindsThatNodeLacks(view, listings);
  const emptyKind = emptyKinds.find((kind) => absences.some(({ item }) => item.kind === kind));
  if (emptyKind !== undefined) return absences.map((absence) => ({ ...absence, emptyKind }));
  const servesRotation = declaredItems(view).some(({ route, item }) => item.kind === 'rotation' && hasCompletedChat(view, node, route));
  const [id] = nodeListings(view).flatMap(({ ids }) => ids?.rotation ?? []);
  if (!emptyKinds.includes('rotation') || servesRotation || id === undefined) return absences;
  return [...absences, { node, route: undefined, item: { kind: 'rotation', id }, isEmpty: false, emptyKind: 'rotation' }];
}

const hasCompletedChat = (view: RunView, node: string, route: string): boolean =>
  directChatsOn(view, node).some((chat) => chat.test.route === route && isPassedCase(chat));

/** Returns everything that a node needs to serve the item: the item itself and, recursively, the members that this node lists for it. */
function itemsNeededFor(listings: NodeListings, item: ConfigItem): readonly ConfigItem[] {
  const hasKnownMembers = item.kind !== 'provider' && itemStateIn(listings, item) === 'usable';
  if (!hasKnownMembers) return [item];
  if (item.kind === 'rotation') {
    const members = listings.rotations.get(item.id) ?? [];
    return [item, ...members.map(({ provider }): ConfigItem => ({ kind: 'provider', id: provider }))];
  }
  const rotationIds = listings.autoselects.get(item.id)?.rotations ?? [];
  return [item, ...rotationIds.flatMap((id) => itemsNeededFor(listings, { kind: 'rotation', id }))];
}

/** Joins the absences of one item. Returns undefined if no node has the item, because the nodes then do not differ. */
function gapOfItem(view: RunView, absences: readonly Absence[]): ConfigGap | undefined {
  const item = absences[0]?.item;
  if (item === undefined) return undefined;
  const isEmpty = absences.some((absence) => absence.isEmpty);
  // `usable` means that a node has the item with its members, and `listed` that it has the item but its members are unknown.
  // A `listed` item may be empty too, so only a `usable` one proves that the nodes differ from one on which it is empty.
  const statesOfHaving = isEmpty ? ['usable'] : ['usable', 'listed'];
  const listingsWithItem = nodeListings(view).filter((listings) => statesOfHaving.includes(itemStateIn(listings, item)));
  if (listingsWithItem.length === 0) return undefined;
  return {
    items: [{ ...item, isEmpty }],
    having: listingsWithItem.map(({ node }) => node),
    lacking: uniq(absences.map(({ node }) => node)),
    routes: uniq(absences.flatMap(({ route }) => route ?? [])),
    emptyKind: absences[0]?.emptyKind,
  };
}

function mergeGaps(gaps: readonly ConfigGap[]): ConfigGap | undefined {
  const [first] = gaps;
  const items = gaps.flatMap((gap) => gap.items);
  const routes = uniq(gaps.flatMap((gap) => gap.routes));
  return first && { ...first, items, routes };
}
