/** The entry point `aisbf-check`, which starts a run from a program. */

export type { Finding, Suspect } from '../model/finding.js';
export type { Document } from '../report/document.js';
export { type RunChecksOptions, type RunChecksResult, runChecks } from '../run/run-checks.js';
