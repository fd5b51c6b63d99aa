import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Candidate } from './certain-findings.js';

/** All inspections together may take this long, plus `SHARE_OF_RUN` of the elapsed time. Without a limit they would slow down a large run. */
const BASE_ALLOWANCE_MS = 1000;
const SHARE_OF_RUN = 0.1;

/**
 * An inspection diagnoses a run that is still in progress. A finding is certain once every inspection has shown it for long enough. This class tracks
 * how long each finding has persisted, and how much time the inspections have used. `atMs` always counts from the start of the run.
 */
export class CertaintyTracker {
  lastMs = 0;
  nextCertainAtMs = Number.POSITIVE_INFINITY;
  #spentMs = 0;
  /** Maps a finding's fingerprint to the time when the finding appeared. A finding is forgotten if an inspection does not show it. */
  #sinceMs: ReadonlyMap<string, number> = new Map();

  constructor(readonly clock: () => number) {}

  isAffordable(atMs: number): boolean {
    return this.#spentMs <= BASE_ALLOWANCE_MS + SHARE_OF_RUN * atMs;
  }

  inspect(atMs: number, findCandidates: () => readonly Candidate[]): readonly Finding[] {
    this.lastMs = atMs;
    this.nextCertainAtMs = Number.POSITIVE_INFINITY;
    const startMs = this.clock();
    const candidates = findCandidates();
    const tookMs = this.clock() - startMs;
    this.#spentMs += tookMs;
    // The run is paused during an inspection, so the time of a new finding starts when the inspection ends.
    const firstShownMs = (finding: Finding): number => this.#sinceMs.get(fingerprintOf(finding)) ?? atMs + tookMs;
    this.#sinceMs = new Map(candidates.map(({ finding }) => [fingerprintOf(finding), firstShownMs(finding)]));
    const certainAtMs = ({ finding, afterMs }: Candidate): number => (afterMs === 0 ? 0 : firstShownMs(finding) + afterMs);
    this.nextCertainAtMs = Math.min(...candidates.map(certainAtMs).filter((ms) => ms > atMs));
    return candidates.filter((candidate) => certainAtMs(candidate) <= atMs).map(({ finding }) => finding);
  }
}
