import { isSubset } from 'es-toolkit';
import { type DataField, type DataValue, dataIs, failsWith, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { listed } from '../describe/fact-text.js';
import { nodeSuspect } from '../facts/suspects.js';
import type { Match } from './definition.js';

/** Queries that several finding definitions share. A match holds the failures that a definition has selected, and their components. */

export const someFailureIs =
  (code: ResultCode) =>
  ({ failures }: Match): boolean =>
    failures.some(failsWith(code));

export const someFailureHas =
  <Name extends DataField>(name: Name, value: DataValue<Name>) =>
  ({ failures }: Match): boolean =>
    failures.some((testCase) => dataIs(testCase, name, value));

/** True if each of these test cases is one of the failures of the match. */
export const areAllFailures = ({ failures }: Match, cases: readonly JudgedCase[]): boolean => isSubset(failures, cases);

/** The node that the check of a store has identified as the cause. */
export const faultyNode = ({ failures }: Match): readonly Suspect[] => [nodeSuspect(listed(failures, 'faultyNode') ?? '')];
