import { dataString } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failureText } from '../../model/failure-text.js';
import { plural } from '../../model/plural.js';
import { failedDatabaseLookups } from '../facts/store-effects.js';
import { distinctValues, joinDistinct, nodeNames } from './fact-text.js';

export const storeMessages = (cases: readonly JudgedCase[]): string | undefined => joinDistinct(cases, 'message', '; ');

/** Like {@link storeMessages}, but uses the class of an error where its message is missing. */
export const storeErrors = (cases: readonly JudgedCase[]): string | undefined =>
  joinDistinct(cases, (judged) => dataString(judged, 'message') ?? distinctValues(judged, 'class').map(failureText), '; ');

export function failedLookUpsFact(view: RunView, failedLookups: readonly JudgedCase[] = failedDatabaseLookups(view)): string {
  if (failedLookups.length === 0) return 'no request in this run failed because of it';
  return `${plural(failedLookups.length, 'request')} that needed the database failed on ${nodeNames(failedLookups) ?? ''}`;
}
