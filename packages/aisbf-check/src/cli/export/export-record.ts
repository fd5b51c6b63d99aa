import { isDeepStrictEqual } from 'node:util';
import { allChecks } from '../../checks/registry.js';
import { contractOf } from '../../contracts/registry.js';
import type { Check } from '../../engine/check.js';
import { judgeRecord } from '../../judge/judge.js';
import type { RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { TestResult } from '../../model/test-result.js';
import type { RunRecord } from '../../record/events.js';
import { COMMENT_PREFIX } from '../../record/json-values.js';
import { recordOf } from '../../record/reader.js';
import { renderShort } from '../../report/short.js';
import { type Assessment, assess } from '../../run/assess.js';
import { mapTexts } from '../privacy/map-texts.js';
import { filteredEvents, filterFor } from './filtered-record.js';
import { withoutSpecTexts } from './without-spec-texts.js';
import type { WordFilter } from './word-filter.js';

export interface RecordExport {
  readonly text: string;
  /** The number of distinct words, addresses and texts that were replaced. */
  readonly replaced: number;
  /** The number of test results that the export stores, because the recipient cannot recompute them. */
  readonly storedResultCount: number;
  /** True if the export produces the same findings as the original record. */
  readonly hasSameFindings: boolean;
}

const findingsOf = ({ document }: Assessment): unknown =>
  document.findings.map(({ id, culprits }) => ({
    id,
    // An export renames the specs, so their names cannot be compared.
    culprits: culprits.filter(({ factor }) => factor !== 'spec'),
  }));

/**
 * Returns the test results that the recipient cannot recompute, as `judged` events for the record.
 * These are the results of specs, the results of custom checks, and any result that the filter has changed.
 */
function resultsToStore(original: RunView, filtered: RunView, filter: WordFilter): readonly unknown[] {
  const builtInIds = new Set(allChecks.map(({ id }) => id));
  return original.cells.flatMap(({ id, cell, verdict, repeats, attempts }, index) => {
    const { verdict: filteredResult, attempts: filteredAttempts } = filtered.cells[index] ?? {};
    const isSame = filteredResult?.status === verdict.status && filteredResult.code === verdict.code;
    const isBuiltIn = builtInIds.has(cell.check);
    const canBeRecomputed = isBuiltIn && cell.check !== SPECS_CHECK && isSame && isDeepStrictEqual(filteredAttempts, attempts);
    if (canBeRecomputed) return [];
    // The author of a custom check chooses its result codes, so those codes may be private and are filtered.
    const stored = (result: TestResult) =>
      Object.assign({}, mapTexts(result, filter.text), { status: result.status }, isBuiltIn && { code: result.code });
    return [{ type: 'judged', cell: id, verdict: stored(verdict), ...(repeats && { repeats: repeats.map(stored), attempts }) }];
  });
}

function headerComments(
  { view, document }: Assessment,
  { replaced, storedResultCount, hasSameFindings }: Omit<RecordExport, 'text'>,
  name: string,
): string {
  const lines = [
    ...renderShort(view, { ...document, record: name })
      .trimEnd()
      .split('\n'),
    '',
    `Run record for aisbf-check: aisbf-check judge ${name}`,
    `Removed: addresses, secrets, texts of chats and specs, and every word that is neither an id of the cluster nor in the documentation of aisbf-check (${replaced}, written as x1, x2, ...).`,
    ...(storedResultCount === 0
      ? []
      : [`Results that are stored, because they cannot be computed without the removed texts: ${storedResultCount}.`]),
    ...(hasSameFindings ? [] : ['The original record has other findings than those above.']),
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
  const recordWithoutSpecTexts = withoutSpecTexts(record, checks, words);
  const filter = filterFor(recordWithoutSpecTexts, words);
  // Each run of a merged record is evaluated separately, so each needs its own stored results.
  const runs = recordWithoutSpecTexts.merged?.parts ?? [recordWithoutSpecTexts];
  const exportedRuns = runs.map((run) => {
    const events = filteredEvents(run, filter);
    const original = judgeRecord(run, checks, contractOf);
    const filtered = judgeRecord(recordOf(events), checks, contractOf);
    return { events, storedResults: resultsToStore(original, filtered, filter) };
  });
  const allEvents = exportedRuns.flatMap(({ events, storedResults }) => [...events, ...storedResults]);
  const exportAssessment = assess(recordOf(allEvents), allChecks, { now });
  const summary = {
    replaced: filter.replaced(),
    storedResultCount: exportedRuns.flatMap(({ storedResults }) => storedResults).length,
    hasSameFindings: isDeepStrictEqual(findingsOf(exportAssessment), findingsOf(originalAssessment)),
  };
  const text = [headerComments(exportAssessment, summary, name), ...allEvents.map((event) => JSON.stringify(event))].join('\n');
  return { ...summary, text: `${text}\n` };
}
