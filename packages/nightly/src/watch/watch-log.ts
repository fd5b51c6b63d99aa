import { plural } from 'aisbf-check/commands';
import {
  type Assessment,
  areTestedAgain,
  type ClusterChange,
  compareRuns,
  type Finding,
  fingerprintOf,
  identify,
  passedTests,
  standsFor,
  type TestsOnNodes,
  testsThatShow,
} from 'aisbf-check/runs';

/** Formats a time as `14:03:20`. It uses the local time zone, to match other logs of the same incident. */
export const clockTime = (at: Date): string => at.toLocaleTimeString('en-GB');

export class WatchLog {
  lines = 0;
  readonly #openFindings = new Map<string, string>();
  readonly #failedSpecs = new Map<string, TestsOnNodes>();
  #previousRun: Assessment | undefined;

  constructor(
    readonly writeLines: (lines: readonly string[]) => void,
    readonly now: () => Date,
  ) {}

  found(finding: Finding): void {
    const fingerprint = fingerprintOf(finding);
    if (!this.#openFindings.has(fingerprint)) this.#write(this.#previousRun === undefined ? 'FOUND' : 'NEW', finding.title);
    this.#openFindings.set(fingerprint, finding.title);
  }

  ended(run: Assessment, clusterChanges: readonly ClusterChange[]): void {
    const { findings } = run.document;
    for (const { text } of clusterChanges) this.#write('CHANGED', text);
    const unwaivedFindings = findings.filter(({ waived }) => waived === null);
    for (const finding of unwaivedFindings) this.found(finding);
    for (const finding of findings) this.#failedSpecs.set(fingerprintOf(finding), testsThatShow(finding, run));
    // With `--first`, a run stops at its first finding and sets `certain`. Such a run skips checks, so it cannot resolve any finding.
    const stoppedEarly = run.view.record.ended?.certain !== undefined;
    if (!stoppedEarly) this.#resolveAllBut(findings, passedTests(run));
    const changedTestCases = this.#previousRun === undefined ? [] : compareRuns(this.#previousRun, run).changed;
    const newlyFailingCount = changedTestCases.filter((one) => one.after === 'fail').length;
    const passingAgainCount = changedTestCases.filter((one) => one.before === 'fail' && one.after === 'pass').length;
    if (newlyFailingCount + passingAgainCount > 0)
      this.#write('results', `${plural(newlyFailingCount, 'test')} newly failing, ${passingAgainCount} passing again`);
    this.#previousRun = run;
  }

  #resolveAllBut(findings: readonly Finding[], tested: TestsOnNodes): void {
    const found = findings.map(identify);
    for (const [fingerprint, title] of this.#openFindings) {
      if (found.some((finding) => standsFor(finding, fingerprint)) || !areTestedAgain(this.#failedSpecs.get(fingerprint) ?? [], tested))
        continue;
      this.#openFindings.delete(fingerprint);
      this.#write('RESOLVED', title);
    }
  }

  #write(eventLabel: string, text: string): void {
    this.lines += 1;
    this.writeLines([`${clockTime(this.now())}  ${eventLabel.padEnd(8)}  ${text}`]);
  }
}
