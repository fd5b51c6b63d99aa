import { uniq } from 'es-toolkit';
import { dataFlag, dataStrings, failedWith, hasCode, isFailedCase, probedNodesOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import type { NamedFinding } from '../claims/named-finding.js';
import type { ConfigGap } from '../facts/config-gaps.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { FILE_BY_KIND, itemName, nodeListings } from '../facts/node-listings.js';
import { nodeSuspect } from '../facts/suspects.js';
import { joinAllNames, joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';

/**
 * Selects the failed comparisons between nodes that the gap explains. A comparison is selected in 3 cases:
 * - Its node lacks the items.
 * - Its node has the items, and no value has a majority.
 * - Its node has the items, and differs from the majority only by having more.
 */
export function differencesOf(gap: ConfigGap, differences: readonly JudgedCase[]): readonly JudgedCase[] {
  return differences.filter((judged) => {
    const { node = '', check, part } = judged.test;
    if (gap.lacking.includes(node)) return true;
    if (!gap.having.includes(node)) return false;
    if (failedWith(judged, 'differs-no-majority')) return true;
    const isMajorityLacking = dataStrings(judged, 'majorityNodes').some((other) => gap.lacking.includes(other));
    if (!isMajorityLacking) return false;
    // A `consistency` comparison is declared by the user, and may be about something else.
    const diffMentions = (id: string): boolean => dataStrings(judged, 'diff').some((line) => line.includes(id));
    if (check === 'consistency' && !gap.items.some(({ id }) => diffMentions(id))) return false;
    // If an autoselect was filled on only some nodes, its fallback model often differs too.
    const isFilledAutoselect = part === 'autoselects' && gap.items.some(({ isEmpty }) => isEmpty);
    return dataFlag(judged, 'hasOnlyMore') || isFilledAutoselect;
  });
}

const namesOf = (items: ConfigGap['items']): readonly string[] =>
  items.map((item) => `${item.isEmpty ? 'members in ' : ''}${itemName(item)}`);

const EMPTY_FILE = 'The file may be empty or invalid.';
const CORRUPT_ROTATIONS = 'A node that cannot parse the file keeps it as rotations.json.corrupted.*, and starts without rotations.';

function findingOf(view: RunView, { items, having, lacking, emptyKind }: ConfigGap): NamedFinding {
  const id = 'node-config-differs';
  if (emptyKind !== undefined)
    return {
      id,
      variant: 'has-none',
      values: {
        item: emptyKind,
        file: FILE_BY_KIND[emptyKind],
        causes: emptyKind === 'rotation' ? CORRUPT_ROTATIONS : EMPTY_FILE,
      },
    };
  const [item = ''] = namesOf(items);
  // A node that returned no listing may have the item too. The title must then not say that only the nodes in `having` have it.
  const isEveryNodeKnown = having.length + lacking.length === probedNodesOf(view).length;
  if (having.length > lacking.length || !isEveryNodeKnown)
    return { id, variant: 'lacks-item', values: { item, owners: joinNamesShort(having) } };
  return { id, variant: having.length === 1 ? 'one-has-item' : 'few-have-item', values: { item, owners: joinNamesShort(having) } };
}

function chatsOf(view: RunView, { routes, lacking }: ConfigGap): readonly JudgedCase[] {
  return view.cases.filter((judged) => {
    const node = servingNodeOf(judged);
    const needsItems = routes.includes(judged.test.route ?? '');
    const ranOnOtherNode = node !== undefined && !lacking.includes(node);
    if (!needsItems || ranOnOtherNode) return false;
    return isBlockedByOtherFailure(judged) || (isFailedCase(judged) && !hasCode(judged, 'no-answer'));
  });
}

function missingText(view: RunView, { items, emptyKind }: ConfigGap): string {
  if (emptyKind === undefined) return joinAllNames(namesOf(items));
  const ids = uniq(nodeListings(view).flatMap((listings) => listings.ids?.[emptyKind] ?? []));
  const otherItems = namesOf(items.filter(({ kind }) => kind !== emptyKind));
  return joinAllNames([`all ${plural(ids.length, emptyKind)}`, ...otherItems]);
}

export function configGapClaim(view: RunView, gap: ConfigGap, differences: readonly JudgedCase[], effects: readonly JudgedCase[]): Claim {
  const { having, lacking, routes } = gap;
  const neededBy = `needed by the declared ${routes.length === 1 ? 'route' : 'routes'} ${joinAllNames(routes)}; `;
  const differingListings = uniq(differences.flatMap(({ test }) => test.part ?? []));
  return makeClaim('inventory', {
    finding: findingOf(view, gap),
    suspects: lacking.map(nodeSuspect),
    facts: [
      `missing on ${joinAllNames(lacking)}: ${missingText(view, gap)}`,
      `${routes.length === 0 ? '' : neededBy}present on ${joinNamesShort(having)}`,
      ...(differingListings.length > 0 ? [`the nodes differ in: ${differingListings.join(', ')}`] : []),
    ],
    explains: [...differences, ...chatsOf(view, gap), ...effects],
  });
}
