import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { execa } from 'execa';
import { parse } from 'yaml';
import { z } from 'zod';
import { GithubStorage } from './github-storage.js';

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
        with: z.record(z.string(), z.string()).default({}),
        'continue-on-error': z.boolean().default(false),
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
  readonly isPublic?: boolean;
  readonly storage?: GithubStorage;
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
 * options, and provides the output and summary files. Steps that use other actions go to an imitation of GitHub's storage.
 */
export async function runAction(job: Job, inputs: Readonly<Record<string, string>>): Promise<Ended> {
  const action = actionSchema.parse(parse(await readFile(join(job.action, 'action.yml'), 'utf8')));
  const unknown = Object.keys(inputs).filter((name) => !(name in action.inputs));
  if (unknown.length > 0) throw new Error(`the action has no input ${unknown.join(', ')}`);
  const contexts = new Map([
    ['github.token', job.token],
    ['github.job', 'check'],
    ['github.event.repository.private', job.isPublic ? '' : 'true'],
    ['always()', 'true'],
  ]);
  const { storage = new GithubStorage() } = job;
  for (const [name, input] of Object.entries(action.inputs)) contexts.set(`inputs.${name}`, inputs[name] ?? input.default);
  /** Returns an empty text for false. An output that no step has written is empty, as on GitHub; any other unknown name is a mistake. */
  function evaluate(expression: string): string {
    if (expression.includes(' || ')) return expression.split(' || ').map(evaluate).find(Boolean) ?? '';
    if (expression.includes(' && ')) return expression.split(' && ').every(evaluate) ? 'true' : '';
    const [, name = expression, operator, literal] = /^(\S+) ([!=]=) '(.*)'$/.exec(expression) ?? [];
    const value = contexts.get(name) ?? (/^steps\.[\w-]+\.outputs\./.test(name) ? '' : undefined);
    if (value === undefined) throw new Error(`this runner does not know \${{ ${name} }}`);
    if (operator === undefined) return value;
    return (value === literal) === (operator === '==') ? 'true' : '';
  }
  const fill = (text: string): string => text.replaceAll(/\$\{\{ (.+?) \}\}/g, (_, expression: string) => evaluate(expression));
  const files = join(job.temporary, '_runner');
  await mkdir(files, { recursive: true });
  const [script, output, summary] = ['step.sh', 'output', 'summary.md'].map((name) => join(files, name));
  if (script === undefined || output === undefined || summary === undefined) throw new Error('no files');
  await writeFile(summary, '');
  let log = '';
  let exitCode = 0;
  for (const step of action.runs.steps) {
    const { if: condition } = step;
    if (exitCode !== 0 && !condition?.includes('always()')) continue;
    if (condition !== undefined && !evaluate(condition)) continue;
    if (step.run === undefined) {
      const isOk = await storage.use(step.uses ?? '', mapValues(step.with, fill), job.workspace);
      if (!isOk && !step['continue-on-error']) exitCode ||= 1;
      continue;
    }
    await writeFile(script, step.run);
    await writeFile(output, '');
    const env = mapValues(step.env ?? {}, fill);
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
    if (!step['continue-on-error']) exitCode ||= result.exitCode ?? 1;
    for (const [name, value] of readOutputs(await readFile(output, 'utf8'))) contexts.set(`steps.${step.id}.outputs.${name}`, value);
  }
  return {
    exitCode,
    log,
    summary: await readFile(summary, 'utf8'),
    outputs: Object.fromEntries(Object.entries(action.outputs).map(([name, { value }]) => [name, fill(value)])),
  };
}
