import { isDeepStrictEqual } from 'node:util';
import type { Check } from '../../checks/core/check.js';
import { allChecks } from '../../checks/registry.js';
import { contractOf } from '../../contracts/registry.js';
import { judgeRecord } from '../../judge/judge.js';
import type { RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { RunRecord } from '../../record/events.js';
import { COMMENT_PREFIX } from '../../record/json-values.js';
import { recordOf } from '../../record/reader.js';
import { renderShort } from '../../report/short.js';
import { type Assessment, assess } from '../../run/assess.js';
import { filteredEvents, filterFor } from './filtered-record.js';
import { mapTexts } from './map-texts.js';
import { withoutSpecTexts } from './without-spec-texts.js';
import type { WordFilter } from './word-filter.js';

/**
 * An anonymised run record that can be shared. A run record holds the requests and responses of a run, from which the test results and
 * findings (root causes) are recomputed.
 */
export interface RecordExport {
  /** The content of the file: comment lines with the root cause, then the record. */
  readonly text: string;
  /** The number of distinct words, addresses and texts that were replaced. */
  readonly replaced: number;
  /** The number of test results that are stored explicitly, because the filtered responses no longer produce them. */
  readonly judged: number;
  /** True if the export produces the same findings as the original record. */
  readonly isFaithful: boolean;
}

/** Returns each finding's id and what it blames (`culprits`). Blamed specs (user-written tests) are dropped, because an export renames them. */
const findingsOf = ({ document }: Assessment): unknown =>
  document.findings.map(({ id, culprits }) => ({ id, culprits: culprits.filter(({ factor: kind }) => kind !== 'spec') }));

/** Returns a `judged` event for each result that the recipient cannot recompute: of specs, of custom checks, or changed by the filter. */
function resultsToKeep(original: RunView, filtered: RunView, filter: WordFilter): readonly unknown[] {
  const builtInIds = new Set(allChecks.map(({ id }) => id));
  const { cells: originalCases } = original;
  const { cells: filteredCases } = filtered;
  return originalCases.flatMap(({ id, cell: testCase, verdict: result }, index) => {
    const filteredResult = filteredCases[index]?.verdict;
    const isSame = filteredResult?.status === result.status && filteredResult.code === result.code;
    const isBuiltIn = builtInIds.has(testCase.check);
    const canBeRecomputed = isBuiltIn && testCase.check !== SPECS_CHECK && isSame;
    if (canBeRecomputed) return [];
    // The result code of a custom check is its author's text, so it is filtered like any other.
    const unfilteredFields = isBuiltIn ? { status: result.status, code: result.code } : { status: result.status };
    const storedResult = Object.assign({}, mapTexts(result, filter.text), unfilteredFields);
    return [{ type: 'judged', cell: id, verdict: storedResult }];
  });
}

/** Renders the comment lines at the top of an export: the short report, and what was removed. `COMMENT_PREFIX` is the comment sign. */
function headerComments(
  { view, document }: Assessment,
  { replaced, judged, isFaithful }: Omit<RecordExport, 'text'>,
  name: string,
): string {
  const lines = [
    ...renderShort(view, { ...document, record: name })
      .trimEnd()
      .split('\n'),
    '',
    `Run record for aisbf-check: aisbf-check judge ${name}`,
    `Removed: addresses, secrets, texts of chats and specs, and every word that is neither an id of the cluster nor in the documentation of aisbf-check (${replaced}, written as x1, x2, ...).`,
    ...(judged === 0 ? [] : [`Results stored as such, because what is left of their responses does not show them: ${judged}.`]),
    ...(isFaithful ? [] : ['The findings above are not all those of the whole record.']),
  ];
  return lines.map((line) => `${COMMENT_PREFIX} ${line}`.trimEnd()).join('\n');
}

/**
 * Anonymises a run record so that it can be shared. Only allowlisted fields and words are kept.
 *
 * @param words the allowlisted words, in lower case
 * @param name the name of the output file, for the commands in its comments
 */
export function exportRecord(
  record: RunRecord,
  checks: readonly Check[],
  { words, name, now }: { readonly words: ReadonlySet<string>; readonly name: string; readonly now: Date },
): RecordExport {
  const originalAssessment = assess(record, checks, { now });
  const anonymous = withoutSpecTexts(record, checks, words);
  const filter = filterFor(anonymous, words);
  // A merged record consists of several runs (`parts`). Each run is evaluated separately, so each needs its own stored results.
  const runs = (anonymous.merged?.parts ?? [anonymous]).map((run) => {
    const events = filteredEvents(run, filter);
    const original = judgeRecord(run, checks, contractOf);
    const filtered = judgeRecord(recordOf(events), checks, contractOf);
    return { events, judged: resultsToKeep(original, filtered, filter) };
  });
  const allEvents = runs.flatMap(({ events, judged }) => [...events, ...judged]);
  const exported = assess(recordOf(allEvents), allChecks, { now });
  const result = {
    replaced: filter.replaced(),
    judged: runs.flatMap(({ judged }) => judged).length,
    isFaithful: isDeepStrictEqual(findingsOf(exported), findingsOf(originalAssessment)),
  };
  const text = [headerComments(exported, result, name), ...allEvents.map((event) => JSON.stringify(event))].join('\n');
  return { ...result, text: `${text}\n` };
}
