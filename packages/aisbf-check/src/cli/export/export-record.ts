import { isDeepStrictEqual } from 'node:util';
import { allChecks } from '../../checks/registry.js';
import { contractOf } from '../../contracts/registry.js';
import type { Check } from '../../engine/check.js';
import { judgeRecord } from '../../judge/judge.js';
import type { RunRecord } from '../../record/events.js';
import { COMMENT_PREFIX } from '../../record/json-values.js';
import { recordOf } from '../../record/reader.js';
import { renderShort } from '../../report/short.js';
import { type Assessment, assess } from '../../run/assess.js';
import { filteredEvents, filterFor } from './filtered-record.js';
import { resultsToStore } from './stored-results.js';
import { withoutSpecTexts } from './without-spec-texts.js';
import type { WordFilter } from './word-filter.js';

interface ExportSummary {
  /** The number of distinct words, addresses and texts that were replaced. */
  readonly replaced: number;
  /** The number of test results that the export stores, because the recipient cannot recompute them. */
  readonly storedResultCount: number;
  /** True if the export produces the same findings as the original record. */
  readonly hasSameFindings: boolean;
}

export interface RecordExport extends ExportSummary {
  /** The content of the file. */
  readonly text: string;
}

interface ExportSettings {
  /** The allowlisted words, in lower case. */
  readonly words: ReadonlySet<string>;
  /** The name of the output file, for the commands in its comments. */
  readonly name: string;
  readonly now: Date;
}

/** Returns the id and the suspects of each finding. An export renames the specs, so their names cannot be compared. */
function comparableFindings({ document }: Assessment, rename = (name: string) => name): unknown {
  return document.findings.map(({ id, culprits }) => {
    const suspects = culprits.filter(({ factor }) => factor !== 'spec');
    return { id, suspects: suspects.map(({ factor, level }) => [factor, factor === 'provider' ? rename(level) : level]) };
  });
}

/** Filters the events of one run, and judges it before and after that, to find the results that must be stored. */
function exportRun(run: RunRecord, checks: readonly Check[], filter: WordFilter) {
  const events = filteredEvents(run, filter);
  const original = judgeRecord(run, checks, contractOf);
  const filtered = judgeRecord(recordOf(events), checks, contractOf);
  return { events, storedResults: resultsToStore(original, filtered, filter) };
}

/** The file begins with comments for a person: the findings of the export, and what it lacks. */
function headerComments({ view, document }: Assessment, summary: ExportSummary, name: string): readonly string[] {
  const { replaced, storedResultCount, hasSameFindings } = summary;
  const report = renderShort(view, { ...document, record: name });
  const lines = [
    ...report.trimEnd().split('\n'),
    '',
    `Run record for aisbf-check: aisbf-check judge ${name}`,
    `Removed: addresses, secrets, texts of chats and specs, and every word that is neither an id of the cluster nor in the documentation of aisbf-check (${replaced}, written as x1, x2, ...).`,
  ];
  if (storedResultCount > 0)
    lines.push(`Results that are stored, because they cannot be computed without the removed texts: ${storedResultCount}.`);
  if (!hasSameFindings) lines.push('The original record has other findings than those above.');
  return lines.map((line) => `${COMMENT_PREFIX} ${line}`.trimEnd());
}

/**
 * Anonymises a run record so that it can be attached to a ticket. It first removes the texts of the user's specs. Then it replaces
 * addresses, chat texts and every word that is not allowlisted with placeholders.
 * @example An export still shows `n3 does not use the shared database`, but the URL of `n3` reads like `http://x3.invalid`.
 */
export function exportRecord(record: RunRecord, checks: readonly Check[], { words, name, now }: ExportSettings): RecordExport {
  const originalAssessment = assess(record, checks, { now });
  const recordWithoutSpecTexts = withoutSpecTexts(record, checks);
  const filter = filterFor(recordWithoutSpecTexts, words);
  // A record may be merged from several runs. Each is evaluated separately, so each needs its own stored results.
  const runs = recordWithoutSpecTexts.merged?.parts ?? [recordWithoutSpecTexts];
  const exportedRuns = runs.map((run) => exportRun(run, checks, filter));
  const allEvents = exportedRuns.flatMap(({ events, storedResults }) => [...events, ...storedResults]);
  // The export is diagnosed as its recipient will diagnose it, with only the built-in checks.
  const exportAssessment = assess(recordOf(allEvents), allChecks, { now });
  const summary = {
    replaced: filter.replaced(),
    storedResultCount: exportedRuns.flatMap(({ storedResults }) => storedResults).length,
    // A provider that only responses name has a placeholder in the export.
    hasSameFindings: isDeepStrictEqual(comparableFindings(exportAssessment), comparableFindings(originalAssessment, filter.text)),
  };
  const lines = [...headerComments(exportAssessment, summary, name), ...allEvents.map((event) => JSON.stringify(event))];
  return { ...summary, text: `${lines.join('\n')}\n` };
}
