import { groupBy } from 'es-toolkit';
import { directChats, hasCode, isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { type ConfigItem, declaredItems, itemName, itemStateIn, nodeListings } from '../facts/node-listings.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';

function claimIfEmpty(view: RunView, item: ConfigItem, routes: readonly string[]): readonly Claim[] {
  const listingsWhereEmpty = nodeListings(view).filter((listings) => itemStateIn(listings, item) === 'empty');
  // If some node has members, the nodes differ, and the inventory rule names those that lack them.
  if (listingsWhereEmpty.length === 0 || nodeListings(view).some((listings) => itemStateIn(listings, item) === 'usable')) return [];
  const hasCompletedChat = directChats(view).some((chat) => routes.includes(chat.test.route ?? '') && isPassedCase(chat));
  if (hasCompletedChat) return [];
  const emptyRotations = item.kind === 'autoselect' ? (listingsWhereEmpty[0]?.autoselects.get(item.id)?.rotations ?? []) : [];
  const contents = emptyRotations.length === 0 ? 'has no members' : `has only rotations without members (${joinAllNames(emptyRotations)})`;
  // If an autoselect has only empty rotations, the operator must fill a rotation and not the autoselect.
  const itemToFill: ConfigItem = emptyRotations[0] === undefined ? item : { kind: 'rotation', id: emptyRotations[0] };
  const claim = makeClaim('empty-routes', {
    finding: {
      id: 'route-empty',
      values: { item: itemName(itemToFill), file: itemToFill.kind === 'rotation' ? 'rotations.json' : 'autoselect.json' },
    },
    suspects: routes.map((route) => ({ factor: 'route', level: route })),
    facts: [`the ${itemName(item)} ${contents} on ${plural(listingsWhereEmpty.length, 'node')}, so it cannot serve a chat`],
    explains: view.cases.filter(
      (judged) =>
        routes.includes(judged.test.route ?? '') &&
        (isBlockedByOtherFailure(judged) || (isFailedCase(judged) && !hasCode(judged, 'no-answer'))),
    ),
  });
  return [{ ...claim, standsAlone: true }];
}

/** The nodes' listings show a route without members even if no chat is sent. */
export const emptyRoutes: Rule = {
  id: 'empty-routes',
  propose(view) {
    const usesByItem = groupBy(declaredItems(view), ({ item }) => itemName(item));
    return Object.values(usesByItem).flatMap((uses) => {
      const [firstUse] = uses;
      if (firstUse === undefined) return [];
      const routes = uses.map(({ route }) => route);
      return claimIfEmpty(view, firstUse.item, routes);
    });
  },
};
