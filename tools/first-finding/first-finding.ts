import { allChecks, assessOnItsDay, type Finding, fingerprintOf, includesFinding, type RunRecord, type RunView } from 'aisbf-check';
import { maxBy } from 'es-toolkit';
import { recordOf } from '../../packages/aisbf-check/src/record/reader.js';
import { EarlyFindings } from '../../packages/aisbf-check/src/run/early/early-findings.js';
import { errorsIn } from '../corpus/errors-in.js';
import { eventsIn } from '../corpus/pack.js';
import type { StoredRecord } from '../corpus/stored.js';
import { momentsOf } from './moments.js';
import type { Said } from './said.js';

/** The time that a recorded run needed to report its first finding. */
export interface FirstWord {
  readonly name: string;
  /** It equals `endMs` if no finding was certain before the end. */
  readonly firstMs: number;
  readonly endMs: number;
  /** The longest probe before the first finding. */
  readonly waitedFor: string;
  /** True if a fault was injected and the run has a finding. */
  readonly isFound: boolean;
  /** The fingerprints of the findings that were reported early. `takenBack` has those that the final report lacks. */
  readonly early: readonly string[];
  readonly takenBack: readonly string[];
  /** The errors of the final findings, compared with the injected faults. */
  readonly wrong: readonly string[];
  readonly load: number | undefined;
}

export const recordIn = (text: string): RunRecord => recordOf(eventsIn(text));

function longestBefore({ observations }: RunRecord, ms: number): string {
  const longest = maxBy(
    observations.filter(({ atMs }) => atMs < ms),
    ({ durationMs }) => durationMs,
  );
  return longest === undefined ? '' : `${longest.question.key.replace(/\?\S+| #\w+/g, '')} (${(longest.durationMs / 1000).toFixed(1)} s)`;
}

/** Replays a record through the code that reports findings during a run, and returns when each was reported. */
function replayEarlyFindings(view: RunView): Said {
  const reported: Said = [];
  let atMs = 0;
  const onFinding = (finding: Finding): void => void reported.push({ fingerprint: fingerprintOf(finding), atMs });
  // The clock is frozen, so that no interim diagnosis is skipped for taking too much time.
  const reader = new EarlyFindings(allChecks, { now: new Date(view.record.started.at), onFinding }, () => 0);
  for (const moment of view.record.merged === undefined ? momentsOf(view, allChecks) : []) {
    atMs = moment.atMs;
    if (reader.isDue(moment.verdicts, atMs, moment.isIdle, moment.waiting)) reader.read(moment);
  }
  return reported;
}

/**
 * Measures the time to the first finding of one record.
 * @param live the early findings that the run itself reported; without them the record is replayed
 */
export function firstWordOf({ name, text, faults, wanted }: StoredRecord, live?: Said): FirstWord {
  const record = recordIn(text);
  const { view, document } = assessOnItsDay(record, allChecks);
  const endMs = record.ended?.durationMs ?? 0;
  const reported = live ?? replayEarlyFindings(view);
  const firstMs = reported[0]?.atMs ?? endMs;
  const final = new Set(document.findings.map(fingerprintOf));
  const early = reported.map(({ fingerprint }) => fingerprint);
  return {
    name,
    firstMs,
    endMs,
    waitedFor: longestBefore(record, firstMs),
    isFound: faults.length > 0 && final.size > 0,
    early,
    takenBack: early.filter((one) => ![...final].some((whole) => includesFinding(whole, one))),
    wrong: wanted === undefined ? errorsIn(document.findings, faults) : [],
    load: record.ended?.observer?.load,
  };
}
