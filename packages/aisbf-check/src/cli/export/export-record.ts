import { isDeepStrictEqual } from 'node:util';
import type { Check } from '../../checks/core/check.js';
import { allChecks } from '../../checks/registry.js';
import { contractOf } from '../../contracts/registry.js';
import { judgeRecord } from '../../judge/judge.js';
import type { RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { RunRecord } from '../../record/events.js';
import { REMARK } from '../../record/json-values.js';
import { recordOf } from '../../record/reader.js';
import { renderShort } from '../../report/short.js';
import { type Assessment, assess } from '../../run/assess.js';
import { filteredEvents, filterFor } from './filtered-record.js';
import { mapTexts } from './map-texts.js';
import { withoutSpecTexts } from './without-spec-texts.js';
import type { WordFilter } from './word-filter.js';

/** A run record for others to read. */
export interface Export {
  /** The file: remarks for a person, the cause first, then the record. */
  readonly text: string;
  /** How many different words, addresses and texts were replaced. */
  readonly replaced: number;
  /** How many test cases have their result in it, since what is left of their responses does not give it. */
  readonly judged: number;
  /** Whether it leads to the same findings as the record. */
  readonly isFaithful: boolean;
}

/** Specs have other names in an export. */
const findingsOf = ({ document }: Assessment): unknown =>
  document.findings.map(({ id, culprits }) => ({ id, culprits: culprits.filter(({ factor }) => factor !== 'spec') }));

/** Results that the filtered responses do not give any more, those of specs, and those of checks that only the exporter has. */
function resultsToKeep(whole: RunView, filtered: RunView, filter: WordFilter): readonly unknown[] {
  const known = new Set(allChecks.map(({ id }) => id));
  return whole.cells.flatMap(({ id, cell, verdict }, at) => {
    const now = filtered.cells[at]?.verdict;
    const isSame = now?.status === verdict.status && now.code === verdict.code;
    if (known.has(cell.check) && cell.check !== SPECS_CHECK && isSame) return [];
    // The code of a check of one's own is its author's word, like the rest.
    const ours = { status: verdict.status, ...(known.has(cell.check) && { code: verdict.code }) };
    return [{ type: 'judged', cell: id, verdict: Object.assign({}, mapTexts(verdict, filter.text), ours) }];
  });
}

function remarksOf({ view, document }: Assessment, { replaced, judged, isFaithful }: Omit<Export, 'text'>, name: string): string {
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
  return lines.map((line) => `${REMARK} ${line}`.trimEnd()).join('\n');
}

/**
 * Makes a file of a run record that can be given to others. Every field in it is on a list, and so is every word.
 *
 * @param words the public ones, in lower case
 * @param name of the file, for the commands in it
 */
export function exportRecord(
  record: RunRecord,
  checks: readonly Check[],
  { words, name, now }: { readonly words: ReadonlySet<string>; readonly name: string; readonly now: Date },
): Export {
  const whole = assess(record, checks, { now });
  const anonymous = withoutSpecTexts(record, checks, words);
  const filter = filterFor(anonymous, words);
  // Each part of a merged record is judged by itself, so it must hold its own stored results.
  const runs = (anonymous.merged?.parts ?? [anonymous]).map((run) => {
    const events = filteredEvents(run, filter);
    return {
      events,
      judged: resultsToKeep(judgeRecord(run, checks, contractOf), judgeRecord(recordOf(events), checks, contractOf), filter),
    };
  });
  const all = runs.flatMap(({ events, judged }) => [...events, ...judged]);
  const exported = assess(recordOf(all), allChecks, { now });
  const result = {
    replaced: filter.replaced(),
    judged: runs.flatMap(({ judged }) => judged).length,
    isFaithful: isDeepStrictEqual(findingsOf(exported), findingsOf(whole)),
  };
  const text = [remarksOf(exported, result, name), ...all.map((event) => JSON.stringify(event))].join('\n');
  return { ...result, text: `${text}\n` };
}
