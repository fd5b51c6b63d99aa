import { isSubset } from 'es-toolkit';
import { type DataField, type DataValue, dataFieldIs, failsWith, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { nodeSuspect } from '../facts/suspects.js';
import { joinDistinct } from '../phrases/fact-text.js';
import type { Match } from './definition.js';

export const someFailureHasCode =
  (code: ResultCode) =>
  ({ failures }: Match): boolean =>
    failures.some(failsWith(code));

export const someFailureHasData =
  <Name extends DataField>(name: Name, value: DataValue<Name>) =>
  ({ failures }: Match): boolean =>
    failures.some((judged) => dataFieldIs(judged, name, value));

export const areAllAmongFailures = ({ failures }: Match, cases: readonly JudgedCase[]): boolean => isSubset(failures, cases);

export function faultyNode({ failures }: Match): readonly Suspect[] {
  const nodeId = joinDistinct(failures, 'faultyNode') ?? '';
  return [nodeSuspect(nodeId)];
}
