import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { actionSchema } from '../github/composite-action.js';
import { program } from './support/programs.js';

const root = join(import.meta.dirname, '../../..');
const read = (file: string): unknown => parse(readFileSync(join(root, file), 'utf8'));
const action = actionSchema.parse(read('action.yml'));

test('actionlint reports no problem in the workflows', () => {
  const { status, stdout, stderr } = spawnSync(program('actionlint'), ['-no-color'], { cwd: root, encoding: 'utf8' });
  expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: '', stderr: '' });
});

const pages = ['docs/ci.md', 'docs/reference/deploy.md'].map((page) => readFileSync(join(root, page), 'utf8'));

/** The workflows of the manual, rewritten to use local paths so that actionlint can check their inputs. */
const documentedWorkflows = [...pages.join('\n').matchAll(/^```yaml\n(name: .*?)^```$/gms)].map(([, text = '']) =>
  text
    .replace('OWNER/aisbf-check/.github', './.github')
    .replace('OWNER/aisbf-check@main', './')
    .replace(/(check\.yml)@main/, '$1'),
);

test('actionlint reports no problem in the workflows of the manual', () => {
  expect(documentedWorkflows).toHaveLength(3);
  for (const input of documentedWorkflows) {
    const args = ['-no-color', '-stdin-filename', '.github/workflows/shown.yml', '-'];
    const { status, stdout } = spawnSync(program('actionlint'), args, { cwd: root, input, encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  }
});

test('shellcheck reports no problem in the steps of the action, which actionlint does not read', () => {
  const scripts = action.runs.steps.flatMap(({ run }) => run ?? []);
  expect(scripts.length).toBeGreaterThan(1);
  // SC2016 is excluded because the steps contain JavaScript in single quotes.
  for (const input of scripts) {
    const { status, stdout } = spawnSync(program('shellcheck'), ['--shell=bash', '--exclude=SC2016', '-'], { input, encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  }
});

test('no input is interpolated into a script', () => {
  for (const { run } of action.runs.steps) expect(run ?? '').not.toContain('${{');
});

const reusableWorkflowSchema = z.object({
  on: z.object({ workflow_call: z.object({ inputs: z.record(z.string(), z.object({ default: z.coerce.string() })) }) }),
  jobs: z.object({ check: z.object({ steps: z.array(z.object({ id: z.string().optional(), with: z.record(z.string(), z.unknown()) })) }) }),
});

test('the reusable workflow has every input of the action, with the same default', () => {
  const { on, jobs } = reusableWorkflowSchema.parse(read('.github/workflows/check.yml'));
  const defaults = Object.fromEntries(Object.entries(action.inputs).map(([name, input]) => [name, input.default]));
  // Secrets have no defaults.
  const { variables, ...others } = defaults;
  expect(variables).toBe('');
  expect(Object.fromEntries(Object.entries(on.workflow_call.inputs).map(([name, input]) => [name, input.default]))).toEqual({
    ...others,
    'runs-on': 'ubuntu-latest',
  });
  const passed = jobs.check.steps.find(({ id }) => id === 'check')?.with ?? {};
  expect(passed).toEqual(
    Object.fromEntries(Object.keys(defaults).map((name) => [name, `\${{ ${name === 'variables' ? 'secrets' : 'inputs'}.${name} }}`])),
  );
});

test('the reusable workflow can check out a private copy of this repository, and needs no token for a public one', () => {
  expect(read('.github/workflows/check.yml')).toMatchObject({
    on: { workflow_call: { secrets: { checkout_token: { required: false } } } },
    jobs: {
      check: {
        steps: expect.arrayContaining([
          expect.objectContaining({
            with: expect.objectContaining({ token: `\${{ secrets.checkout_token || github.token }}`, 'persist-credentials': false }),
          }),
        ]),
      },
    },
  });
});
