import { plural, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failedLookUps } from '../facts/look-ups.js';
import { listed, nodeNames } from './fact-text.js';

/** The distinct error messages of a store. */
export const storeMessages = (cases: readonly JudgedCase[]): string | undefined => listed(cases, 'message', '; ');

/** The distinct error messages of a store. The class of an error replaces a missing message. */
export const storeErrors = (cases: readonly JudgedCase[]): string | undefined =>
  listed(cases, (testCase) => text(testCase, 'message') ?? text(testCase, 'class'), '; ');

/** Says whether the nodes were affected by a fault of the database. */
export function failedLookUpsFact(view: RunView, lookUps: readonly JudgedCase[] = failedLookUps(view)): string {
  if (lookUps.length === 0) return 'no request of this run failed for it';
  return `${plural(lookUps.length, 'request')} for which a node needs its database failed, on ${nodeNames(lookUps) ?? ''}`;
}
