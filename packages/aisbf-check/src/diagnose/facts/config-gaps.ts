import { groupBy } from 'es-toolkit';
import { directChatsOn, isPassedCase, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { type ConfigItem, declaredItems, itemName, itemStateIn, type NodeListings, nodeListings } from './node-listings.js';

/** Items that declared routes need, and that one set of nodes lacks while other nodes have them. */
export interface ConfigGap {
  /** `isEmpty` is true if one of the `lacking` nodes has the item, but without members. */
  readonly items: readonly (ConfigItem & { readonly isEmpty: boolean })[];
  readonly lacking: readonly string[];
  /** The nodes that have the first item. */
  readonly having: readonly string[];
  /** Ids of the declared routes that need the items. */
  readonly routes: readonly string[];
}

/** Returns everything that a node needs to serve the item: the item itself and, recursively, the members that this node lists for it. */
function itemsNeededFor(listings: NodeListings, item: ConfigItem): readonly ConfigItem[] {
  if (item.kind === 'provider' || itemStateIn(listings, item) !== 'usable') return [item];
  if (item.kind === 'rotation')
    return [item, ...(listings.rotations.get(item.id) ?? []).map(({ provider }): ConfigItem => ({ kind: 'provider', id: provider }))];
  const rotations = listings.autoselects.get(item.id)?.rotations ?? [];
  return [item, ...rotations.flatMap((id) => itemsNeededFor(listings, { kind: 'rotation', id }))];
}

interface MissingItem {
  readonly node: string;
  readonly route: string;
  readonly item: ConfigItem;
  readonly isEmpty: boolean;
}

function missingItemsOn(view: RunView, listings: NodeListings): readonly MissingItem[] {
  const { node } = listings;
  const hasCompleted = (route: string): boolean =>
    directChatsOn(view, node).some((chat) => chat.cell.route === route && isPassedCase(chat));
  return declaredItems(view).flatMap((declared) =>
    itemsNeededFor(listings, declared.item).flatMap((item) => {
      const state = itemStateIn(listings, item);
      // A completed chat proves that the route's own item exists. It proves nothing about a member, which the node may have skipped.
      const isProvenToExist = item === declared.item && hasCompleted(declared.route);
      const isLacking = (state === 'missing' || state === 'empty') && !isProvenToExist;
      return isLacking ? { node, route: declared.route, item, isEmpty: state === 'empty' } : [];
    }),
  );
}

function gapOfItem(view: RunView, absences: readonly MissingItem[]): readonly ConfigGap[] {
  const [first] = absences;
  if (first === undefined) return [];
  const isEmpty = absences.some((absence) => absence.isEmpty);
  // The state `listed` means that a node names the item, but the run could not read its members. Such a node counts as having the item,
  // unless the problem is that the item has no members.
  const statesOfHaving = isEmpty ? ['usable'] : ['usable', 'listed'];
  const having = nodeListings(view)
    .filter((listings) => statesOfHaving.includes(itemStateIn(listings, first.item)))
    .map(({ node }) => node);
  if (having.length === 0) return [];
  return [
    {
      items: [{ ...first.item, isEmpty }],
      having,
      lacking: unique(absences.map(({ node }) => node)),
      routes: unique(absences.map(({ route }) => route)),
    },
  ];
}

/** Returns the items that declared routes need and only some nodes have. A node that lacks an item is at fault even if most nodes lack it. */
export function configGaps(view: RunView): readonly ConfigGap[] {
  const absences = nodeListings(view).flatMap((listings) => missingItemsOn(view, listings));
  const absencesByItem = groupBy(absences, ({ item }) => itemName(item));
  const gaps = Object.values(absencesByItem).flatMap((absencesOfItem) => gapOfItem(view, absencesOfItem));
  const gapsByNodes = groupBy(gaps, ({ lacking }) => JSON.stringify(lacking));
  return Object.values(gapsByNodes).flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    return { ...first, items: group.flatMap(({ items }) => items), routes: unique(group.flatMap(({ routes }) => routes)) };
  });
}
