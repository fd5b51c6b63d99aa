import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { actionSchema } from './composite-action.js';

const root = join(import.meta.dirname, '../../..');
const read = (file: string): unknown => parse(readFileSync(join(root, file), 'utf8'));

const workflow = z.object({
  on: z.object({
    workflow_call: z.object({
      inputs: z.record(z.string(), z.object({ default: z.coerce.string() })),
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
  const { inputs } = on.workflow_call;
  const secrets = omit(on.workflow_call.secrets, ['checkout_token']);
  expect(Object.fromEntries(Object.entries(inputs).map(([name, input]) => [name, input.default]))).toEqual({
    cluster: 'aisbf-check.yaml',
    allow: '',
    'upload-if-public': 'false',
  });
  const folder = jobs.gate.steps.find(({ with: { path } }) => path !== undefined)?.with['path'];
  const step = jobs.gate.steps.find(({ uses }) => uses?.startsWith(`./${folder}/`));
  const action = actionSchema.parse(read(join(step?.uses?.replace(`./${folder}/`, '') ?? '', 'action.yml')));
  expect(Object.keys(action.inputs)).toEqual(expect.arrayContaining(Object.keys(inputs)));
  expect(step?.with).toEqual(Object.fromEntries(Object.keys(inputs).map((name) => [name, `\${{ inputs.${name} }}`])));
  expect(step?.env).toEqual(Object.fromEntries(Object.keys(secrets).map((name) => [name, `\${{ secrets.${name} }}`])));
});

test.each(['check', 'gate'])('%s.yml can check out a private copy of this repository, and needs no token for a public one', (name) => {
  const steps = z.array(z.object({ with: z.record(z.string(), z.unknown()).default({}) }));
  const { on, jobs } = z
    .object({ on: workflow.shape.on, jobs: z.record(z.string(), z.object({ steps })) })
    .parse(read(`.github/workflows/${name}.yml`));
  expect(on.workflow_call.secrets['checkout_token']).toMatchObject({ required: false });
  const checkout = jobs[name]?.steps.find((step) => 'repository' in step.with);
  expect(checkout?.with).toMatchObject({ token: `\${{ secrets.checkout_token || github.token }}`, 'persist-credentials': false });
});
