import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

const input = z.object({ required: z.boolean().optional(), default: z.unknown().optional(), type: z.string().optional() });
const inputs = z.record(z.string(), input.nullable()).default({});
const action = z.object({ inputs, outputs: z.record(z.string(), z.unknown()).default({}) });
const workflow = z.object({
  on: z.object({
    workflow_call: z
      .object({ inputs, secrets: inputs, outputs: z.record(z.string(), z.unknown()).default({}) })
      .partial()
      .nullable()
      .optional(),
  }),
});

/** The inputs, secrets and outputs of a GitHub action or reusable workflow. */
export interface Action {
  readonly inputs: Readonly<
    Record<string, { readonly required?: boolean | undefined; readonly type?: string | undefined; readonly default?: unknown }>
  >;
  readonly secrets: Readonly<Record<string, { readonly required?: boolean | undefined }>>;
  readonly outputs: readonly string[];
}

const plain = (given: z.infer<typeof inputs> = {}): Action['inputs'] =>
  Object.fromEntries(Object.entries(given).map(([name, value]) => [name, value ?? {}]));

function actionAt(checkout: string, path: string): readonly (readonly [string, Action])[] {
  const file = join(checkout, path);
  const found = action.parse(parse(readFileSync(file, 'utf8')));
  return [[path, { inputs: plain(found.inputs), secrets: {}, outputs: Object.keys(found.outputs) }]];
}

function workflowAt(checkout: string, path: string): readonly (readonly [string, Action])[] {
  const called = workflow.safeParse(parse(readFileSync(join(checkout, path), 'utf8'))).data?.on.workflow_call;
  if (called === undefined || called === null) return [];
  return [[path, { inputs: plain(called.inputs), secrets: plain(called.secrets), outputs: Object.keys(called.outputs ?? {}) }]];
}

export const actionsOf = (checkout: string): Readonly<Record<string, Action>> =>
  Object.fromEntries([
    ...actionAt(checkout, 'action.yml'),
    ...readdirSync(join(checkout, '.github/workflows'))
      .sort()
      .flatMap((name) => workflowAt(checkout, `.github/workflows/${name}`)),
  ]);
