import { groupBy } from 'es-toolkit';
import { directChatsOn, passed, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { type ConfigItem, declaredItems, itemName, type NodeListings, nodeListings, stateOn } from './node-listings.js';

/** Providers, rotations or autoselects that declared routes need, and that one set of nodes lacks while other nodes have them. */
export interface ConfigGap {
  /** `isEmpty` is true if a lacking node has the item without members. */
  readonly items: readonly (ConfigItem & { readonly isEmpty: boolean })[];
  readonly lacking: readonly string[];
  /** The nodes that have the first item. */
  readonly having: readonly string[];
  /** Ids of the declared routes that need the items. */
  readonly routes: readonly string[];
}

/** Returns the item and, recursively, its members as this node lists them. Members that only other nodes list are not needed here. */
function neededOn(listings: NodeListings, item: ConfigItem): readonly ConfigItem[] {
  if (item.kind === 'provider' || stateOn(listings, item) !== 'usable') return [item];
  if (item.kind === 'rotation')
    return [item, ...(listings.rotations.get(item.id) ?? []).map(({ provider }): ConfigItem => ({ kind: 'provider', id: provider }))];
  const rotations = listings.autoselects.get(item.id)?.rotations ?? [];
  return [item, ...rotations.flatMap((id) => neededOn(listings, { kind: 'rotation', id }))];
}

interface MissingItem {
  readonly node: string;
  readonly route: string;
  readonly item: ConfigItem;
  readonly isEmpty: boolean;
}

function missingItemsOn(view: RunView, listings: NodeListings): readonly MissingItem[] {
  const { node } = listings;
  const hasCompleted = (route: string): boolean => directChatsOn(view, node).some((chat) => chat.cell.route === route && passed(chat));
  return declaredItems(view).flatMap(({ route, item: called }) =>
    neededOn(listings, called).flatMap((item) => {
      const state = stateOn(listings, item);
      // A completed chat proves that the called item exists. It proves nothing about a member, which the node may have skipped.
      const isLacking = (state === 'missing' || state === 'empty') && !(item === called && hasCompleted(route));
      return isLacking ? { node, route, item, isEmpty: state === 'empty' } : [];
    }),
  );
}

function gapOfItem(view: RunView, lacks: readonly MissingItem[]): readonly ConfigGap[] {
  const [first] = lacks;
  if (first === undefined) return [];
  const isEmpty = lacks.some((lack) => lack.isEmpty);
  // Nodes show members only to a global token. Without one, a node that lists the item counts as having it.
  const states = isEmpty ? ['usable'] : ['usable', 'listed'];
  const having = nodeListings(view).flatMap((listings) => (states.includes(stateOn(listings, first.item)) ? listings.node : []));
  if (having.length === 0) return [];
  return [
    {
      items: [{ ...first.item, isEmpty }],
      having,
      lacking: unique(lacks.map(({ node }) => node)),
      routes: unique(lacks.map(({ route }) => route)),
    },
  ];
}

/** Returns the items that declared routes need and only some nodes have. A node without one is wrong even if most nodes lack it. */
export function configGaps(view: RunView): readonly ConfigGap[] {
  const lacks = nodeListings(view).flatMap((listings) => missingItemsOn(view, listings));
  const gaps = Object.values(groupBy(lacks, ({ item }) => itemName(item))).flatMap((ofItem) => gapOfItem(view, ofItem));
  return Object.values(groupBy(gaps, ({ lacking }) => JSON.stringify(lacking))).flatMap((group) =>
    group[0] === undefined
      ? []
      : { ...group[0], items: group.flatMap(({ items }) => items), routes: unique(group.flatMap(({ routes }) => routes)) },
  );
}
