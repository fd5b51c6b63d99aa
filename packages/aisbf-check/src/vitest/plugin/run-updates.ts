import type { Finding } from '../../model/finding.js';
import { plural } from '../../model/plural.js';
import type { TestCase } from '../../model/test-case.js';
import type { PaceWait, RunEvent } from '../../record/events.js';
import { oneLine } from '../../report/one-line.js';
import { paceWaitText } from '../../report/pace-text.js';
import { createProgress } from '../../report/progress.js';
import { targetText } from '../../report/specs/test-name.js';
import { terminalText } from '../../report/terminal-text.js';
import { type CaseGroup, TestTally } from '../../report/test-tally.js';
import { MARKS } from '../../report/words.js';
import type { RunUpdate } from './protocol.js';

/** A shorter run shows no progress. */
const QUIET_MS = 2000;

function resultLine(name: string, { planned, passed, failed }: CaseGroup): string | undefined {
  const ofAll = `of ${plural(planned, 'test')}`;
  if (failed.length > 0) return `  ${MARKS.fail} ${oneLine(name)}: ${failed.length} ${ofAll} failed`;
  return passed === 0 ? undefined : `  ${passed === planned ? MARKS.pass : ' '} ${oneLine(name)}: ${passed} ${ofAll} passed`;
}

/** A test in progress is known by these fields. A suspect of another kind, such as a store or a provider, may be behind any test. */
const TEST_FACTORS = ['node', 'identity', 'route', 'entry'] as const;

/** Only the diagnosis at the end assigns each failure to its cause. Until then, an error stands for the tests that involve its suspects. */
function mayExplain({ severity, culprits }: Finding, test: TestCase): boolean {
  if (severity === 'warning') return false;
  return TEST_FACTORS.every((kind) => {
    const suspects = culprits.filter(({ factor }) => factor === kind).map(({ level }) => level);
    const name = test[kind];
    return name === undefined || suspects.length === 0 || suspects.includes(name);
  });
}

/** Follows a run in the runner process, and tells the plugin what to show. Dispose it when the run has ended. */
export class RunUpdates implements Disposable {
  readonly tally = new TestTally({
    groupsChecks: true,
    onChange: () => this.#schedule(),
    onSpecChange: (name, group) => this.#changedSpecs.set(name, group),
  });
  readonly progress = createProgress({ write: (line) => this.#announce(line.trimEnd()) });
  readonly #changedSpecs = new Map<string, CaseGroup>();
  readonly #announcedSpecs = new Set<string>();
  readonly #announcements: string[] = [];
  #paceWait: string | undefined;
  #isQuiet = true;
  #quietTimer: NodeJS.Timeout | undefined;
  #scheduled: NodeJS.Immediate | undefined;

  constructor(
    readonly send: (update: RunUpdate) => void,
    readonly cancellation: AbortSignal,
  ) {}

  event(event: RunEvent): void {
    if (event.type === 'observed') this.progress.event(event);
    if (event.type !== 'run-started') return;
    this.#quietTimer = setTimeout(() => {
      this.#isQuiet = false;
      this.#flush();
    }, QUIET_MS);
  }

  readonly paceWait = (limit?: PaceWait['limit']): void => {
    this.#paceWait = limit && terminalText(paceWaitText(limit));
    this.progress.paceWait(limit);
    this.#schedule();
  };

  complete(findings: readonly Finding[]): void {
    this.progress.revise(findings);
    this.#flush();
    this.send({ kind: 'complete' });
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#quietTimer);
    clearImmediate(this.#scheduled);
  }

  #announce(text: string): void {
    this.#announcements.push(text);
    this.#schedule();
  }

  #schedule(): void {
    this.#scheduled ??= setImmediate(() => this.#flush());
  }

  #sendResults(count: string): void {
    const changed = [...this.#changedSpecs].map(([name, group]) => {
      const line = resultLine(name, group);
      return line === undefined ? { name } : { name, line: terminalText(line) };
    });
    this.#changedSpecs.clear();
    this.send({ kind: 'results', heading: terminalText(`Interrupted: ${count}.`), changed });
  }

  #flush(): void {
    clearImmediate(this.#scheduled);
    this.#scheduled = undefined;
    if (this.cancellation.aborted) return;
    const { specs, text: count = 'waiting for the first responses' } = this.tally;
    this.#sendResults(count);
    if (this.#isQuiet) return;
    this.send({ kind: 'count', text: this.#paceWait === undefined ? count : `${count} · ${this.#paceWait}` });
    for (const [name, { failed }] of specs) {
      if (this.#announcedSpecs.has(name)) continue;
      const unexplained = failed.find((test) => !this.progress.announcedFindings.some((cause) => mayExplain(cause, test)));
      if (unexplained === undefined) continue;
      this.#announcedSpecs.add(name);
      this.#announcements.push(terminalText(oneLine(`so far: "${name}" failed ${targetText(unexplained)}`.trimEnd())));
    }
    for (const text of this.#announcements.splice(0)) this.send({ kind: 'announcement', text });
  }
}
