import { allChecks, assessOnItsDay, type Finding, fingerprintOf, type RunRecord, type RunView } from 'aisbf-check';
import { maxBy } from 'es-toolkit';
import { recordOf } from '../../packages/aisbf-check/src/record/reader.js';
import { EarlyFindings } from '../../packages/aisbf-check/src/run/early/early-findings.js';
import { errorsIn } from '../corpus/errors-in.js';
import { eventsIn } from '../corpus/pack.js';
import type { StoredRecord } from '../corpus/stored.js';
import { momentsOf } from './moments.js';
import type { Said } from './said.js';

/** When a recorded run could say its first finding. */
export interface FirstWord {
  readonly name: string;
  /** The end, if nothing was certain before. */
  readonly firstMs: number;
  readonly endMs: number;
  /** The longest probe before it. */
  readonly waitedFor: string;
  /** A fault was in force, and something was found. */
  readonly isFound: boolean;
  /** Fingerprints of the findings that were said early, and of those among them that the end does not have. */
  readonly early: readonly string[];
  readonly takenBack: readonly string[];
  /** Where the final findings do not fit the faults. */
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

/** Replays a record through what tells findings early in a run. */
function replayed(view: RunView): Said {
  const said: Said = [];
  let atMs = 0;
  const onFinding = (finding: Finding): void => void said.push({ fingerprint: fingerprintOf(finding), atMs });
  // On a clock that stands no look is left out for its cost.
  const reader = new EarlyFindings(allChecks, { now: new Date(view.record.started.at), onFinding }, () => 0);
  for (const moment of view.record.merged === undefined ? momentsOf(view, allChecks) : []) {
    atMs = moment.atMs;
    if (reader.isDue(moment.verdicts, atMs, moment.isIdle, moment.waiting)) reader.read(moment);
  }
  return said;
}

/** @param live what the run itself said; left out: the record is replayed */
export function firstWordOf({ name, text, faults, wanted }: StoredRecord, live?: Said): FirstWord {
  const record = recordIn(text);
  const { view, document } = assessOnItsDay(record, allChecks);
  const endMs = record.ended?.durationMs ?? 0;
  const said = live ?? replayed(view);
  const firstMs = said[0]?.atMs ?? endMs;
  const final = new Set(document.findings.map(fingerprintOf));
  const early = said.map(({ fingerprint }) => fingerprint);
  return {
    name,
    firstMs,
    endMs,
    waitedFor: longestBefore(record, firstMs),
    isFound: faults.length > 0 && final.size > 0,
    early,
    takenBack: early.filter((one) => !final.has(one)),
    wrong: wanted === undefined ? errorsIn(document.findings, faults) : [],
    load: record.ended?.observer?.load,
  };
}
