import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { z } from 'zod';

export const actionSchema = z.object({
  inputs: z.record(z.string(), z.strictObject({ description: z.string(), default: z.string() })),
  outputs: z.record(z.string(), z.strictObject({ description: z.string(), value: z.string() })),
  runs: z.object({
    using: z.literal('composite'),
    steps: z.array(
      z.object({
        id: z.string().exactOptional(),
        if: z.string().exactOptional(),
        shell: z.literal('bash').exactOptional(),
        run: z.string().exactOptional(),
        env: z.record(z.string(), z.string()).exactOptional(),
        uses: z.string().exactOptional(),
      }),
    ),
  }),
});

/** The part of a GitHub job that the action's shell steps can observe. */
export interface Job {
  /** The checked-out repository, where steps run. */
  readonly workspace: string;
  /** The folder of the action's own repository. */
  readonly action: string;
  /** A temporary folder that all steps of the job share. */
  readonly temporary: string;
  readonly token: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export interface Ended {
  readonly exitCode: number;
  /** Holds stdout and stderr of all steps in order, because workflow commands may appear in both. */
  readonly log: string;
  readonly summary: string;
  readonly outputs: Readonly<Record<string, string>>;
}

/** Parses a GITHUB_OUTPUT file in the simple format, with one NAME=VALUE per line. */
const readOutputs = (text: string): readonly (readonly [string, string])[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]);

/**
 * Runs the shell steps of a composite action as GitHub's runner does: it fills in inputs and contexts, runs bash with the runner's
 * options, and provides the output and summary files. Steps that use other actions need GitHub and are skipped.
 */
export async function runAction(job: Job, inputs: Readonly<Record<string, string>>): Promise<Ended> {
  const action = actionSchema.parse(parse(await readFile(join(job.action, 'action.yml'), 'utf8')));
  const unknown = Object.keys(inputs).filter((name) => !(name in action.inputs));
  if (unknown.length > 0) throw new Error(`the action has no input ${unknown.join(', ')}`);
  const contexts = new Map([['github.token', job.token]]);
  for (const [name, input] of Object.entries(action.inputs)) contexts.set(`inputs.${name}`, inputs[name] ?? input.default);
  /** An output that no step has written is empty, as on GitHub; any other unknown name is a mistake. */
  const fill = (text: string): string =>
    text.replaceAll(/\$\{\{ (\S+) \}\}/g, (_, name: string) => {
      const value = contexts.get(name) ?? (/^steps\.[\w-]+\.outputs\./.test(name) ? '' : undefined);
      if (value === undefined) throw new Error(`this runner does not know \${{ ${name} }}`);
      return value;
    });
  const files = join(job.temporary, '_runner');
  await mkdir(files, { recursive: true });
  const [script, output, summary] = ['step.sh', 'output', 'summary.md'].map((name) => join(files, name));
  if (script === undefined || output === undefined || summary === undefined) throw new Error('no files');
  await writeFile(summary, '');
  let log = '';
  let exitCode = 0;
  for (const step of action.runs.steps) {
    if (step.run === undefined || exitCode !== 0) continue;
    await writeFile(script, step.run);
    await writeFile(output, '');
    const env = Object.fromEntries(Object.entries(step.env ?? {}).map(([name, value]) => [name, fill(value)]));
    const result = await execa('bash', ['--noprofile', '--norc', '-e', '-o', 'pipefail', script], {
      cwd: job.workspace,
      all: true,
      reject: false,
      env: {
        ...job.env,
        ...{ CI: 'true', GITHUB_ACTIONS: 'true', GITHUB_ACTION_PATH: job.action, RUNNER_TEMP: job.temporary },
        ...{ GITHUB_OUTPUT: output, GITHUB_STEP_SUMMARY: summary },
        ...env,
      },
    });
    log += `${result.all}\n`;
    exitCode = result.exitCode ?? 1;
    for (const [name, value] of readOutputs(await readFile(output, 'utf8'))) contexts.set(`steps.${step.id}.outputs.${name}`, value);
  }
  return {
    exitCode,
    log,
    summary: await readFile(summary, 'utf8'),
    outputs: Object.fromEntries(Object.entries(action.outputs).map(([name, { value }]) => [name, fill(value)])),
  };
}
