import { spawnSync } from 'node:child_process';

/** One name that an npm script with many tasks accepts, as in `npm run bench -- NAME`. */
export interface Task {
  readonly description: string;
  /** Each step is a list of arguments for Node.js. The user's options are appended to the last step. */
  readonly steps: readonly (readonly string[])[];
  readonly env?: Readonly<Record<string, string>>;
}

export type Tasks = Readonly<Record<string, Task>>;

/** This step builds the packages if a source has changed since the last build. */
export const BUILD_STEP = ['scripts/prepare.mjs'];

/** Returns the step that runs tools/NAME/cli.ts. */
export const toolStep = (name: string, ...args: readonly string[]): readonly string[] => ['tools/run.mjs', name, ...args];

const USAGE_EXIT_CODE = 64;

function helpText(script: string, tasks: Tasks): string {
  const width = Math.max(...Object.keys(tasks).map((name) => name.length));
  const lines = Object.entries(tasks).map(([name, { description }]) => `  ${name.padEnd(width)}  ${description}`);
  return `Usage: npm run ${script} -- NAME [options]\n\n${lines.join('\n')}\n`;
}

/** Runs the task that the first argument names in the folder `root`, and returns the exit code of the first step that fails, or 0. */
export function runTask(script: string, tasks: Tasks, [name, ...options]: readonly string[], root: string): number {
  if (name === undefined || name === '--help' || name === '-h') {
    process.stdout.write(helpText(script, tasks));
    return 0;
  }
  const task = Object.hasOwn(tasks, name) ? tasks[name] : undefined;
  if (task === undefined) {
    process.stderr.write(`Failed to run ${name}: there is no such task. Please name one of these.\n\n${helpText(script, tasks)}`);
    return USAGE_EXIT_CODE;
  }
  for (const step of task.steps) {
    const args = step === task.steps.at(-1) ? [...step, ...options] : step;
    const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit', env: { ...process.env, ...task.env } });
    if (status !== 0) return status ?? 1;
  }
  return 0;
}
