import { groupBy, sortBy, sumBy } from 'es-toolkit';
import type { Reporter, TestModule, Vitest } from 'vitest/node';
import { calibrationSeconds } from './calibration.js';

const LISTED_FILES = 20;

interface FileCost {
  readonly file: string;
  readonly project: string;
  readonly tests: number;
  readonly startMs: number;
  readonly endMs: number;
  readonly cpuSeconds: number;
}

/** Aligns a table whose last column is a name, and whose other columns are figures. */
function table(headings: readonly string[], rows: readonly (readonly [...number[], string])[]): string {
  const cellsOf = (row: readonly (number | string)[]) =>
    row.map((cell, column) => (typeof cell === 'number' ? cell.toFixed(0).padStart(headings[column]?.length ?? 0) : cell));
  return [headings, ...rows.map(cellsOf)].map((cells) => cells.join('  ')).join('\n');
}

const elapsedSeconds = (files: readonly FileCost[]): number =>
  (Math.max(...files.map(({ endMs }) => endMs)) - Math.min(...files.map(({ startMs }) => startMs))) / 1000;

const cpuOf = (files: readonly FileCost[]): number => sumBy(files, ({ cpuSeconds }) => cpuSeconds);

/**
 * Prints where the time of `.ci/run` went: its phases, each project, and the most expensive files.
 * A slow commit raises a project's cost in calibration loops, and a slow machine does not.
 */
export class CostReporter implements Reporter {
  readonly #earlierPhases: readonly (readonly [number, string])[];
  readonly #starts = new Map<TestModule['id'], number>();
  readonly #files: FileCost[] = [];
  #firstLoopSeconds = 0;
  #print: (text: string) => void = () => undefined;

  /** @param earlierPhases has a line `SECONDS NAME` for each phase before the tests */
  constructor(earlierPhases: string) {
    this.#earlierPhases = [...earlierPhases.matchAll(/^(\d+) (.+)$/gm)].map(([, seconds, name = '']) => [Number(seconds), name]);
  }

  onInit({ logger }: Vitest): void {
    this.#print = (text) => logger.log(text);
    this.#firstLoopSeconds = calibrationSeconds();
    this.#print(`The calibration loop takes ${this.#firstLoopSeconds.toFixed(2)} CPU seconds.`);
  }

  onTestModuleQueued({ id }: TestModule): void {
    this.#starts.set(id, performance.now());
  }

  onTestModuleEnd(module: TestModule): void {
    const endMs = performance.now();
    this.#files.push({
      file: module.relativeModuleId,
      project: module.project.name,
      tests: [...module.children.allTests()].length,
      startMs: this.#starts.get(module.id) ?? endMs,
      endMs,
      cpuSeconds: module.meta().cpuSeconds ?? 0,
    });
  }

  onTestRunEnd(): void {
    const phases = [...this.#earlierPhases, [process.uptime(), 'tests'] as const];
    const projects = Object.entries(groupBy(this.#files, ({ project }) => project));
    const mostExpensive = sortBy(this.#files, [({ cpuSeconds }) => -cpuSeconds]).slice(0, LISTED_FILES);
    const lastLoopSeconds = calibrationSeconds();
    const loopSeconds = (this.#firstLoopSeconds + lastLoopSeconds) / 2;
    const tables = [
      `The calibration loop took ${this.#firstLoopSeconds.toFixed(2)} CPU seconds before the tests, and ${lastLoopSeconds.toFixed(2)} after them.`,
      table(['seconds', 'phase'], [...phases, [sumBy(phases, ([seconds]) => seconds), 'total']]),
      table(
        ['seconds', 'CPU seconds', 'in loops', 'tests', 'project (several run at the same time)'],
        projects.map(([name, files]) => [
          elapsedSeconds(files),
          cpuOf(files),
          cpuOf(files) / loopSeconds,
          sumBy(files, ({ tests }) => tests),
          name,
        ]),
      ),
      table(
        ['seconds', 'CPU seconds', 'tests', 'file (the CPU time includes child processes, but not containers)'],
        mostExpensive.map((cost) => [elapsedSeconds([cost]), cost.cpuSeconds, cost.tests, cost.file]),
      ),
    ];
    this.#print(`\n${tables.join('\n\n')}\n`);
  }
}
