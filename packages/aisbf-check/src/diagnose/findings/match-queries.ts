import { isSubset } from 'es-toolkit';
import { type DataField, type DataValue, dataFieldIs, failsWith, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { joinDistinct } from '../describe/fact-text.js';
import { nodeSuspect } from '../facts/suspects.js';
import type { Match } from './definition.js';

// Queries that several finding definitions share. A `Match` holds the failed test cases (`failures`) that a definition has selected.

/** Returns a predicate that is true if some failure has this result code. */
export const someFailureHasCode =
  (code: ResultCode) =>
  ({ failures }: Match): boolean =>
    failures.some(failsWith(code));

/** Returns a predicate that is true if the result data of some failure has this value in the field `name`. */
export const someFailureHasData =
  <Name extends DataField>(name: Name, value: DataValue<Name>) =>
  ({ failures }: Match): boolean =>
    failures.some((testCase) => dataFieldIs(testCase, name, value));

/** True if each of these test cases is one of the failures of the match. */
export const areAllAmongFailures = ({ failures }: Match, cases: readonly JudgedCase[]): boolean => isSubset(failures, cases);

/** Returns the node that a MySQL or Redis check has blamed, as a suspect. The data of the failures must have the field `faultyNode`. */
export function faultyNode({ failures }: Match): readonly Suspect[] {
  const nodeId = joinDistinct(failures, 'faultyNode') ?? '';
  return [nodeSuspect(nodeId)];
}
