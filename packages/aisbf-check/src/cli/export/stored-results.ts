import { isDeepStrictEqual } from 'node:util';
import { allChecks } from '../../checks/registry.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { TestResult } from '../../model/test-result.js';
import { JUDGED_FIELDS } from '../../privacy/fields/events.js';
import { RESULT_FIELDS } from '../../privacy/fields/results.js';
import { forExport, withoutUnknownFields } from '../../privacy/fields/rules.js';
import { mapTexts } from '../../privacy/map-texts.js';
import type { Judged } from '../../record/events.js';
import type { WithAnyJson } from './filtered-record.js';
import type { WordFilter } from './word-filter.js';

// A run record holds requests and responses, and its reader computes the results. A test case is a `cell`, its result a `verdict`.

const isBuiltIn = ({ cell }: JudgedCase): boolean => allChecks.some(({ id }) => id === cell.check);

/** `attempts` counts the failures of a test case that was repeated. */
function hasSameResult(original: JudgedCase, filtered: JudgedCase): boolean {
  const hasSameVerdict = original.verdict.status === filtered.verdict.status && original.verdict.code === filtered.verdict.code;
  return hasSameVerdict && isDeepStrictEqual(original.attempts, filtered.attempts);
}

/** The recipient of an export has neither the custom checks nor the texts of the specs. */
function canBeRecomputed(original: JudgedCase, filtered: JudgedCase | undefined): boolean {
  if (!isBuiltIn(original) || original.cell.check === SPECS_CHECK) return false;
  return filtered !== undefined && hasSameResult(original, filtered);
}

function judgedEvent(testCase: JudgedCase, filter: WordFilter): unknown {
  const filteredResult = (result: TestResult): unknown => {
    const filteredTexts = mapTexts(withoutUnknownFields(result, RESULT_FIELDS), filter.text);
    // The author of a custom check chooses its result codes, so those may be private and stay filtered.
    const unfiltered = { status: result.status, ...(isBuiltIn(testCase) && { code: result.code }) };
    return Object.assign({}, filteredTexts, unfiltered);
  };
  const { id, verdict, repeats, attempts } = testCase;
  const event: WithAnyJson<Judged, 'verdict' | 'repeats'> = { type: 'judged', cell: id, verdict, ...(repeats && attempts && { attempts }) };
  return forExport(event, JUDGED_FIELDS, { verdict: filteredResult(verdict), repeats: repeats?.map(filteredResult) });
}

/**
 * Decides which results an export must store, because its recipient cannot compute them: those of specs, those of custom checks, and any
 * that the word filter has changed. It returns them as `judged` events.
 * @param original the run, judged before the word filter
 * @param filtered the same run, judged after it. Both have the same test cases in the same order.
 * @example A route expects `Paris` in its answer, and passed. The export has `x7` as that answer, so it stores the result.
 */
export function resultsToStore(original: RunView, filtered: RunView, filter: WordFilter): readonly unknown[] {
  const lostCases = original.cells.filter((testCase, index) => !canBeRecomputed(testCase, filtered.cells[index]));
  return lostCases.map((testCase) => judgedEvent(testCase, filter));
}
