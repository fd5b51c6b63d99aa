import { directCasesOn, failed, isNodesOwnError, isUser, nodesOf, passed, servedNode, unique } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { CaseId } from '../../../model/case-id.js';
import { neededStores } from '../../facts/needed-stores.js';
import { type Attribution, attributeRemainder, merged } from './attribution.js';
import { isFailure, isResting, isTold } from './observations.js';

/** Test cases that no claim accounts for, of all checks in which one of them failed: passes tell as much as failures. None where none failed. */
export function remainderOf(view: RunView, explained: ReadonlySet<CaseId>): readonly JudgedCase[] {
  const checks = new Set(
    view.cells.filter((testCase) => isFailure(testCase) && !explained.has(testCase.id)).map((testCase) => testCase.cell.check),
  );
  return view.cells.filter((testCase) => isTold(testCase) && checks.has(testCase.cell.check) && !explained.has(testCase.id));
}

/**
 * No test case fails for a store that we could not read, nor for a provider that rests: the one can only speak against that store, the other
 * against a node where others complete over the same provider.
 */
const isDefinite = ({ kind, culprits, rivals, cells }: Attribution): boolean =>
  cells.every(isResting)
    ? [culprits, ...rivals].every((suspects) => suspects.some(({ factor }) => factor === 'node'))
    : kind === 'attributed' && culprits.every(({ factor }) => factor === 'store');

/** Errors that most nodes make themselves, for several callers, and only where they need the database: no node, token or provider is the cause. */
function databaseErrors(view: RunView, cases: readonly JudgedCase[]): readonly Attribution[] {
  const needsIt = (testCase: JudgedCase): boolean => Object.values(neededStores(view, testCase)).flat().includes('mysql');
  const errors = cases.filter(isNodesOwnError);
  const nodes = unique(errors.flatMap((testCase) => servedNode(testCase) ?? []));
  if (nodes.length < 2 || 2 * nodes.length <= nodesOf(view).length || !errors.every(needsIt)) return [];
  const callers = unique(errors.flatMap(({ cell }) => cell.identity ?? []));
  // Some nodes that never reach the database have lost their link to it.
  const isShared =
    nodes.length === nodesOf(view).length ||
    nodes.every((node) => directCasesOn(view, node).some((testCase) => passed(testCase) && isUser(view, testCase.cell.identity)));
  if (callers.length < 2 || !isShared) return [];
  return [{ kind: 'attributed', culprits: [{ factor: 'store', level: 'mysql' }], rivals: [], doubtful: [], cells: errors }];
}

/** What the failures have in common that no claim accounts for. */
export function attributionsOf(view: RunView, explained: ReadonlySet<CaseId>): readonly Attribution[] {
  const remainder = remainderOf(view, explained);
  if (remainder.length === 0) return [];
  const [shared] = databaseErrors(view, remainder);
  if (shared !== undefined) return merged([shared, ...attributionsOf(view, new Set([...explained, ...shared.cells.map(({ id }) => id)]))]);
  return attributeRemainder(remainder, (testCase) => neededStores(view, testCase)).filter(
    (attribution) => attribution.cells.some(failed) || isDefinite(attribution),
  );
}
