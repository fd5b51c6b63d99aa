import { dataString, plural } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failedDatabaseLookups } from '../facts/look-ups.js';
import { joinDistinct, nodeNames } from './fact-text.js';

/** Joins the distinct error messages that a store (MySQL or Redis) returned in these test cases. */
export const storeMessages = (cases: readonly JudgedCase[]): string | undefined => joinDistinct(cases, 'message', '; ');

/** Like {@link storeMessages}, but uses the class of an error where its message is missing. */
export const storeErrors = (cases: readonly JudgedCase[]): string | undefined =>
  joinDistinct(cases, (testCase) => dataString(testCase, 'message') ?? dataString(testCase, 'class'), '; ');

/** Returns a line of evidence on whether a database fault affected the nodes. `lookUps` are the failed test cases that needed the database. */
export function failedLookUpsFact(view: RunView, lookUps: readonly JudgedCase[] = failedDatabaseLookups(view)): string {
  if (lookUps.length === 0) return 'no request of this run failed for it';
  return `${plural(lookUps.length, 'request')} for which a node needs its database failed, on ${nodeNames(lookUps) ?? ''}`;
}
