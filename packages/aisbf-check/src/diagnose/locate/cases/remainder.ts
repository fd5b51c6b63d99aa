import { directCasesOn, failed, isNodesOwnError, isUser, nodesOf, passed, servedNode, unique } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { CaseId } from '../../../model/case-id.js';
import { neededStores } from '../../facts/needed-stores.js';
import { type Attribution, attributeRemainder, mergeBySuspects } from './attribution.js';
import { isBlockedByCooldown, isFailure, isInformativeCase } from './observations.js';

/** Returns the test cases that no rule explains, from each check that has an unexplained failure. Passes are included as controls. */
export function remainderOf(view: RunView, explained: ReadonlySet<CaseId>): readonly JudgedCase[] {
  const checks = new Set(
    view.cells.filter((testCase) => isFailure(testCase) && !explained.has(testCase.id)).map((testCase) => testCase.cell.check),
  );
  return view.cells.filter((testCase) => isInformativeCase(testCase) && checks.has(testCase.cell.check) && !explained.has(testCase.id));
}

/**
 * True if an attribution is worth reporting although none of its test cases failed outright. An unreadable store is evidence only against
 * that store. A provider in cooldown is evidence only against a node, when other nodes succeed with the same provider.
 */
const isDefinite = ({ kind, culprits, rivals, cells }: Attribution): boolean =>
  cells.every(isBlockedByCooldown)
    ? [culprits, ...rivals].every((suspects) => suspects.some(({ factor }) => factor === 'node'))
    : kind === 'attributed' && culprits.every(({ factor }) => factor === 'store');

/**
 * Blames MySQL if most nodes return errors of their own, for several callers, and only for requests that need the database. No single
 * node, token or provider can cause that.
 */
function databaseErrors(view: RunView, cases: readonly JudgedCase[]): readonly Attribution[] {
  const needsDatabase = (testCase: JudgedCase): boolean => Object.values(neededStores(view, testCase)).flat().includes('mysql');
  const errors = cases.filter(isNodesOwnError);
  const nodes = unique(errors.flatMap((testCase) => servedNode(testCase) ?? []));
  if (nodes.length < 2 || 2 * nodes.length <= nodesOf(view).length || !errors.every(needsDatabase)) return [];
  const callers = unique(errors.flatMap(({ cell }) => cell.identity ?? []));
  // If only some nodes fail and they never reach the database, their link to it is broken instead.
  const isShared =
    nodes.length === nodesOf(view).length ||
    nodes.every((node) => directCasesOn(view, node).some((testCase) => passed(testCase) && isUser(view, testCase.cell.identity)));
  if (callers.length < 2 || !isShared) return [];
  return [{ kind: 'attributed', culprits: [{ factor: 'store', level: 'mysql' }], rivals: [], doubtful: [], cells: errors }];
}

/** Finds the most likely causes of the failures that no rule explains. */
export function attributionsOf(view: RunView, explained: ReadonlySet<CaseId>): readonly Attribution[] {
  const remainder = remainderOf(view, explained);
  if (remainder.length === 0) return [];
  const [shared] = databaseErrors(view, remainder);
  if (shared !== undefined)
    return mergeBySuspects([shared, ...attributionsOf(view, new Set([...explained, ...shared.cells.map(({ id }) => id)]))]);
  return attributeRemainder(remainder, (testCase) => neededStores(view, testCase)).filter(
    (attribution) => attribution.cells.some(failed) || isDefinite(attribution),
  );
}
