import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Candidate } from './certain-findings.js';

/** Inspections may take this long plus a share of the run's time. Otherwise their cost would grow with rounds times test cases. */
const BASE_ALLOWANCE_MS = 1000;
const SHARE_OF_RUN = 0.1;

/** Tracks a series of inspections of a running run: how much time they have used, and how long each finding has persisted. */
export class CertaintyTracker {
  /** When the last inspection was, in milliseconds since the run began. */
  lastMs = 0;
  /** When the next finding will become certain, if it persists. */
  nextCertainAtMs = Number.POSITIVE_INFINITY;
  #spentMs = 0;
  /** Maps a finding's fingerprint to the time since which every inspection has shown it. */
  #sinceMs: ReadonlyMap<string, number> = new Map();

  /** @param clock returns milliseconds, and times the inspections */
  constructor(readonly clock: () => number) {}

  isAffordable(atMs: number): boolean {
    return this.#spentMs <= BASE_ALLOWANCE_MS + SHARE_OF_RUN * atMs;
  }

  /** Runs one inspection, and returns the findings that are certain. */
  inspect(atMs: number, findCandidates: () => readonly Candidate[]): readonly Finding[] {
    this.lastMs = atMs;
    this.nextCertainAtMs = Number.POSITIVE_INFINITY;
    const fromMs = this.clock();
    const candidates = findCandidates();
    const tookMs = this.clock() - fromMs;
    this.#spentMs += tookMs;
    // The run is paused during an inspection, so that time does not count.
    const sinceOf = (finding: Finding): number => this.#sinceMs.get(fingerprintOf(finding)) ?? atMs + tookMs;
    this.#sinceMs = new Map(candidates.map(({ finding }) => [fingerprintOf(finding), sinceOf(finding)]));
    const certainAtMs = ({ finding, afterMs }: Candidate): number => (afterMs === 0 ? 0 : sinceOf(finding) + afterMs);
    this.nextCertainAtMs = Math.min(...candidates.map(certainAtMs).filter((ms) => ms > atMs));
    return candidates.filter((candidate) => certainAtMs(candidate) <= atMs).map(({ finding }) => finding);
  }
}
