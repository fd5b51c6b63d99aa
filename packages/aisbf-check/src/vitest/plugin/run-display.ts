import { LOG_INTERVAL_MS } from '../../report/progress.js';
import type { RunUpdate } from './protocol.js';

/** The lines that Vitest keeps redrawing at the bottom of a terminal. */
interface LiveSummary {
  createSummary(): string[];
  readonly renderer?: { schedule?(): void };
}

const isLiveSummary = (value: unknown): value is LiveSummary => typeof value === 'object' && value !== null && 'createSummary' in value;

/** Shows the runner's updates in Vitest's main process. Text from another process would tear the live summary. */
export class RunDisplay {
  #summaries: readonly LiveSummary[] = [];
  #count: string | undefined;
  #cost: string | undefined;
  #heading = '';
  /** The specs stay in the order of the plan, in which they first arrive. */
  readonly #lineBySpec = new Map<string, string | undefined>();
  #logTimer: NodeJS.Timeout | undefined;

  /** @param label tells the runs of several projects apart */
  constructor(
    readonly label: string,
    readonly print: (text: string) => void,
    readonly isSilent: boolean,
  ) {}

  /** Vitest has no hook for a further line in its live summary. Without such a summary, counts are printed as in a log. */
  joinLiveSummaries(reporters: readonly unknown[]): void {
    this.#summaries = reporters.map((reporter): unknown => Reflect.get(Object(reporter), 'summary')).filter(isLiveSummary);
    for (const summary of this.#summaries) {
      const createSummary = summary.createSummary.bind(summary);
      summary.createSummary = () => [...createSummary(), ...(this.#count === undefined ? [] : [this.#count, ''])];
    }
  }

  update(update: RunUpdate): void {
    if (update.kind === 'results') {
      this.#heading = update.heading;
      for (const { name, line } of update.changed) this.#lineBySpec.set(name, line);
    } else if (update.kind === 'complete') this.#lineBySpec.clear();
    else if (this.isSilent) return;
    else if (update.kind === 'announcement') this.print(update.text);
    else if (update.kind === 'cost') this.#cost = `${this.label}: ${update.text}`;
    else this.#showCount(`${this.label}: ${update.text}`);
  }

  endCount(): void {
    clearInterval(this.#logTimer);
    this.#logTimer = undefined;
    this.#count = undefined;
  }

  /** Returns the results that an interruption has kept from Vitest, and the cost. */
  takeLastLines(): readonly string[] {
    const results = [...this.#lineBySpec.values()].filter((line) => line !== undefined);
    const lines = [...(results.length === 0 ? [] : [this.#heading, ...results]), ...(this.#cost === undefined ? [] : [this.#cost])];
    this.endCount();
    this.#lineBySpec.clear();
    this.#cost = undefined;
    return lines;
  }

  #showCount(count: string): void {
    this.#count = count;
    for (const { renderer } of this.#summaries) renderer?.schedule?.();
    if (this.#summaries.length > 0 || this.#logTimer !== undefined) return;
    this.print(count);
    this.#logTimer = setInterval(() => this.print(this.#count ?? count), LOG_INTERVAL_MS).unref();
  }
}
