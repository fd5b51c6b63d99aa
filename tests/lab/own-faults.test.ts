import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineFault, type Fault } from 'aisbf-check/lab';
import { expectedFinding, suspect } from 'aisbf-check/lab/faults';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { afterAll, assert, describe, expect, test } from 'vitest';
import { allFaults } from '../../packages/lab/src/faults/registry.js';
import { chatText } from '../support/openai-client.js';

const root = join(import.meta.dirname, '../..');
const project = mkdtempSync(join(tmpdir(), 'own-faults-'));
symlinkSync(join(root, 'node_modules'), join(project, 'node_modules'));
afterAll(() => rmSync(project, { recursive: true }));

/** The copy lies outside the repository, where only the exports of the built packages resolve. */
async function copyOf(id: string): Promise<Fault> {
  const source = readFileSync(join(root, `packages/lab/src/faults/catalogue/${id}.ts`), 'utf8');
  const copy = source.replace('../toolkit.js', 'aisbf-check/lab/faults').replaceAll(`'${id}'`, `'my-${id}'`);
  expect(copy).not.toMatch(/from '(\.|fake-aisbf)/);
  const file = join(project, `${id}.mts`);
  writeFileSync(file, copy);
  const exported: Record<string, Fault> = await import(file);
  const fault = Object.values(exported).find((value) => value.id === `my-${id}`);
  assert(fault, `${file} exports no fault`);
  return fault;
}

const finding = expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.wholeCluster] });

describe('defining a fault', () => {
  const plain = {
    id: 'mine',
    title: 'my fault',
    similarToFault: 'node-slow',
    worksOnRealNodes: true,
    requiresLabEngine: 'native',
    targetKind: 'node',
    slowToDiagnose: true,
    randomParameters: { ms: { min: 1, max: 4 } },
    proveActive: async () => ({ isActive: true, observed: '' }),
    expectedDiagnosis: () => finding,
  } as const;

  test('each built-in fault can be copied by changing one import', async () => {
    for (const { id, title, at, ranges } of allFaults) expect(await copyOf(id)).toMatchObject({ title, at, ranges });
  });

  test('current and deprecated keys give the same fields', () => {
    const fields = {
      id: 'mine',
      title: 'my fault',
      like: 'node-slow',
      released: true,
      engine: 'native',
      at: 'node',
      waits: true,
      ranges: { ms: [1, 4] },
    } as const;
    expect(defineFault(plain)).toMatchObject(fields);
  });
});

const labTest = testWithLab({ nodes: 2, engine: 'native' });

labTest('a copy of a built-in fault breaks the cluster until it is reverted', async ({ lab }) => {
  const chat = () => chatText(lab.clientOptions('bob'), 'user-provider/bob-home');
  const fault = await lab.inject(await copyOf('token-inactive'), { on: 'bob' });
  await expect(chat()).rejects.toMatchObject({ status: 403 });
  await fault.revert();
  await expect(chat()).resolves.toContain('hello from');
});
