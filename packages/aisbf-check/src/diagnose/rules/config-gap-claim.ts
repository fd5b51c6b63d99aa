import { failed, failedWith, flag, hasCode, nodesOf, servedNode, texts, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { briefly, inFull } from '../describe/suspect-names.js';
import type { ConfigGap } from '../facts/config-gaps.js';
import { isBlocked } from '../facts/consequences.js';
import { itemName } from '../facts/node-listings.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

/**
 * Returns the comparisons that fail because of a gap, which is a set of configuration items that declared routes need and some nodes lack.
 * These are the comparisons of the lacking nodes, those without a majority, and those where a node is outvoted only for having more items.
 */
export function differencesOf(gap: ConfigGap, differences: readonly JudgedCase[]): readonly JudgedCase[] {
  return differences.filter((testCase) => {
    const { node = '', check, part } = testCase.cell;
    if (gap.lacking.includes(node)) return true;
    if (!gap.having.includes(node)) return false;
    if (failedWith(testCase, 'differs-no-majority')) return true;
    if (!texts(testCase, 'majorityNodes').some((other) => gap.lacking.includes(other))) return false;
    // A comparison that the user declared may be about something else.
    if (check === 'consistency' && !gap.items.some(({ id }) => texts(testCase, 'diff').some((line) => line.includes(id)))) return false;
    // Whoever fills an empty autoselect often changes its fallback too.
    return flag(testCase, 'hasOnlyMore') || (part === 'autoselects' && gap.items.some(({ isEmpty }) => isEmpty));
  });
}

const namesOf = (items: ConfigGap['items']): readonly string[] =>
  items.map((item) => `${item.isEmpty ? 'members in ' : ''}${itemName(item)}`);

function findingOf(view: RunView, { items, having, lacking }: ConfigGap): NamedFinding {
  const id = 'node-config-differs';
  const [item = ''] = namesOf(items);
  // A node that showed no listing may have the item too, so "only" would say too much.
  const isEveryNodeKnown = having.length + lacking.length === nodesOf(view).length;
  if (having.length > lacking.length || !isEveryNodeKnown) return { id, variant: 'lacks-item', values: { item, owners: briefly(having) } };
  return { id, variant: having.length === 1 ? 'one-has-item' : 'few-have-item', values: { item, owners: briefly(having) } };
}

/** The failed and skipped test cases of the routes that need the items, on the lacking nodes and through the balancer. */
function chatsOf(view: RunView, { routes, lacking }: ConfigGap): readonly JudgedCase[] {
  return view.cells.filter((testCase) => {
    const node = servedNode(testCase);
    if (!routes.includes(testCase.cell.route ?? '') || (node !== undefined && !lacking.includes(node))) return false;
    return isBlocked(testCase) || (failed(testCase) && !hasCode(testCase, 'no-answer'));
  });
}

/**
 * One claim for all nodes that lack what a declared route needs.
 *
 * @param differences the result of {@link differencesOf}
 * @param effects what else fails on the lacking nodes because their files differ
 */
export function configGapClaim(view: RunView, gap: ConfigGap, differences: readonly JudgedCase[], effects: readonly JudgedCase[]): Claim {
  const { items, having, lacking, routes } = gap;
  const parts = unique(differences.flatMap(({ cell }) => cell.part ?? []));
  return makeClaim('inventory', {
    finding: findingOf(view, gap),
    suspects: lacking.map(nodeSuspect),
    facts: [
      `missing on ${inFull(lacking)}: ${inFull(namesOf(items))}`,
      `needed by the declared ${routes.length === 1 ? 'route' : 'routes'} ${inFull(routes)}; present on ${briefly(having)}`,
      ...(parts.length > 0 ? [`the nodes differ in: ${parts.join(', ')}`] : []),
    ],
    explains: [...differences, ...chatsOf(view, gap), ...effects],
  });
}
