import type { Finding } from 'aisbf-check';
import { allChecks, assessOnItsDay, fingerprintOf, type RunView } from 'aisbf-check/runs';
import { includesFinding } from '../../../packages/aisbf-check/src/model/fingerprint.js';
import { EarlyFindings } from '../../../packages/aisbf-check/src/run/early/early-findings.js';
import { stored } from '../../../packages/aisbf-check/testing/stored/records.js';
import { momentsOf } from './moments.js';

/** Replays a record through the code that reports findings during a run, and returns when each was reported. */
function replayEarlyFindings(view: RunView) {
  const reported: { fingerprint: string; atMs: number }[] = [];
  let atMs = 0;
  const onFinding = (finding: Finding): void => void reported.push({ fingerprint: fingerprintOf(finding), atMs });
  // The clock is frozen, so that no interim diagnosis is skipped for taking too much time.
  const reader = new EarlyFindings(allChecks, { now: new Date(view.record.started.at), onFinding }, () => 0);
  for (const moment of view.record.merged === undefined ? momentsOf(view, allChecks) : []) {
    atMs = moment.atMs;
    if (reader.isDue(moment.results, atMs, moment.isIdle, moment.waiting)) reader.read(moment);
  }
  return reported;
}

/** Returns when a run of the corpus reported its first finding, what it reported early, and which of those the final report lacks. */
export function earlyFindingsOf(name: string) {
  const record = stored(name);
  const { view, document } = assessOnItsDay(record, allChecks);
  const endMs = record.ended?.durationMs ?? 0;
  const reported = replayEarlyFindings(view);
  const final = document.findings.map(fingerprintOf);
  const early = reported.map(({ fingerprint }) => fingerprint);
  const takenBack = early.filter((one) => !final.some((whole) => includesFinding(whole, one)));
  return { firstMs: reported[0]?.atMs ?? endMs, endMs, early, takenBack };
}
