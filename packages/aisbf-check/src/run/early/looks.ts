import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Candidate } from './certain-findings.js';

/** No look begins once all before it took this long and a tenth of the run: the work cannot grow with rounds times test cases. */
const FREE_MS = 1000;
const SHARE_OF_RUN = 0.1;

/** A series of looks at a run: what they cost, and for how long they have had each finding. */
export class Looks {
  /** When the last one was, in milliseconds of the run. */
  lastMs = 0;
  /** When a finding of the last one will have lasted. */
  lastsAtMs = Number.POSITIVE_INFINITY;
  #spentMs = 0;
  /** By fingerprint: since when every look has had it. */
  #sinceMs: ReadonlyMap<string, number> = new Map();

  /** @param clock in milliseconds, to time its own work */
  constructor(readonly clock: () => number) {}

  isAffordable(atMs: number): boolean {
    return this.#spentMs <= FREE_MS + SHARE_OF_RUN * atMs;
  }

  /** Looks once more. @returns the findings that are certain */
  take(atMs: number, look: () => readonly Candidate[]): readonly Finding[] {
    this.lastMs = atMs;
    this.lastsAtMs = Number.POSITIVE_INFINITY;
    const fromMs = this.clock();
    const candidates = look();
    const tookMs = this.clock() - fromMs;
    this.#spentMs += tookMs;
    // The run stands still during a look, so that time proves nothing.
    const sinceOf = (finding: Finding): number => this.#sinceMs.get(fingerprintOf(finding)) ?? atMs + tookMs;
    this.#sinceMs = new Map(candidates.map(({ finding }) => [fingerprintOf(finding), sinceOf(finding)]));
    const certainAtMs = ({ finding, afterMs }: Candidate): number => (afterMs === 0 ? 0 : sinceOf(finding) + afterMs);
    this.lastsAtMs = Math.min(...candidates.map(certainAtMs).filter((ms) => ms > atMs));
    return candidates.filter((one) => certainAtMs(one) <= atMs).map(({ finding }) => finding);
  }
}
