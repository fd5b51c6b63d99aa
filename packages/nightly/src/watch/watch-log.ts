import { type Assessment, type ClusterChange, type Finding, fingerprintOf } from 'aisbf-check';
import { plural } from 'aisbf-check/commands';
import { compareRuns } from 'aisbf-check/runs';

/** Formats a time as `14:03:20`. It uses the local time zone, to match other logs of the same incident. */
export const clockTime = (at: Date): string => at.toLocaleTimeString('en-GB');

/** Logs what changes between the runs of `watch`, one timestamped line each. For the first run, it logs the findings. */
export class WatchLog {
  /** The number of lines written so far. */
  lines = 0;
  /** The titles of the logged findings that are not resolved, by fingerprint (the key that identifies a finding across runs). */
  readonly #openFindings = new Map<string, string>();
  #previousRun: Assessment | undefined;

  constructor(
    readonly writeLines: (lines: readonly string[]) => void,
    readonly now: () => Date,
  ) {}

  /** Logs a confirmed finding, during a run or at its end, unless it is already open. */
  found(finding: Finding): void {
    const fingerprint = fingerprintOf(finding);
    if (!this.#openFindings.has(fingerprint)) this.#write(this.#previousRun === undefined ? 'FOUND' : 'NEW', finding.title);
    this.#openFindings.set(fingerprint, finding.title);
  }

  /** Logs the cluster changes, and the new and resolved findings, of a finished run. */
  ended(run: Assessment, clusterChanges: readonly ClusterChange[]): void {
    const { findings } = run.document;
    for (const { text } of clusterChanges) this.#write('CHANGED', text);
    const unwaivedFindings = findings.filter(({ waived }) => waived === null);
    for (const finding of unwaivedFindings) this.found(finding);
    // `certain` is set if a run stopped at its first finding. Such a run has not checked the other findings, so it cannot resolve them.
    const stoppedEarly = run.view.record.ended?.certain !== undefined;
    if (!stoppedEarly) this.#resolveAllBut(findings);
    const changedTestCases = this.#previousRun === undefined ? [] : compareRuns(this.#previousRun, run).changed;
    const worse = changedTestCases.filter((one) => one.after === 'fail').length;
    const better = changedTestCases.filter((one) => one.before === 'fail' && one.after === 'pass').length;
    if (worse + better > 0) this.#write('results', `${plural(worse, 'test case')} newly failing, ${better} passing again`);
    this.#previousRun = run;
  }

  #resolveAllBut(findings: readonly Finding[]): void {
    const found = new Set(findings.map(fingerprintOf));
    for (const [fingerprint, title] of this.#openFindings) {
      if (found.has(fingerprint)) continue;
      this.#openFindings.delete(fingerprint);
      this.#write('RESOLVED', title);
    }
  }

  #write(word: string, text: string): void {
    this.lines += 1;
    this.writeLines([`${clockTime(this.now())}  ${word.padEnd(8)}  ${text}`]);
  }
}
