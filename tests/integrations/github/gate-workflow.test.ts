import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { actionSchema } from './composite-action.js';

const root = join(import.meta.dirname, '../../..');
const read = (file: string): unknown => parse(readFileSync(join(root, file), 'utf8'));

const workflow = z.object({
  on: z.object({
    workflow_call: z.object({
      inputs: z.record(z.string(), z.object({ default: z.string() })),
      secrets: z.record(z.string(), z.unknown()),
    }),
  }),
  jobs: z.object({
    gate: z.object({
      steps: z.array(
        z.object({
          uses: z.string().optional(),
          with: z.record(z.string(), z.unknown()).default({}),
          env: z.record(z.string(), z.string()).default({}),
        }),
      ),
    }),
  }),
});

test('gate.yml passes its inputs and secrets to the action that it checks out', () => {
  const { on, jobs } = workflow.parse(read('.github/workflows/gate.yml'));
  const { inputs, secrets } = on.workflow_call;
  expect(Object.fromEntries(Object.entries(inputs).map(([name, input]) => [name, input.default]))).toEqual({
    cluster: 'aisbf-check.yaml',
    allow: '',
  });
  const folder = jobs.gate.steps.find(({ with: { path } }) => path !== undefined)?.with['path'];
  const step = jobs.gate.steps.find(({ uses }) => uses?.startsWith(`./${folder}/`));
  const action = actionSchema.parse(read(join(step?.uses?.replace(`./${folder}/`, '') ?? '', 'action.yml')));
  expect(Object.keys(action.inputs)).toEqual(expect.arrayContaining(Object.keys(inputs)));
  expect(step?.with).toEqual(Object.fromEntries(Object.keys(inputs).map((name) => [name, `\${{ inputs.${name} }}`])));
  expect(step?.env).toEqual(Object.fromEntries(Object.keys(secrets).map((name) => [name, `\${{ secrets.${name} }}`])));
});
