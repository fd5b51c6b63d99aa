import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { releasesWith } from '../../../packages/fake-aisbf/src/releases.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { requirementsFile } from '../../../packages/lab/src/components/nodes/released/places.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { diagnoseBriefly } from '../../diagnosis/clusters/diagnose-lab.js';

describe('options that released nodes do not support are rejected before anything starts', () => {
  it.each([
    [{ contract: 'playbook' }, /no released AISBF keeps the contract playbook.*--node-kind fake/],
    [{ faults: ['node-errors'] }, /node-errors.*--node-kind fake/],
    [{ release: '0.0.1' }, /0\.0\.1 is not installed.*npm run setup -- --real --release 0\.0\.1/],
  ] as const)('%o', async (options, message) => {
    await expect(startLab({ engine: 'native', nodeKind: 'real', ...options })).rejects.toThrow(message);
  });
});

it('every dependency of released AISBF is pinned', async () => {
  const lines = (await readFile(requirementsFile(), 'utf8')).split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  expect(lines.filter((line) => !/^[\w.-]+==[\w.]+( ;.*)?$/.test(line))).toEqual([]);
});

describe.each(releasesWith('mysql-unusable'))('%s as shipped', (release) => {
  it('cannot open MySQL, so every node uses its own SQLite file, which is detected', async () => {
    await using lab = await startLab({ ...SMALL_LAB, nodes: 2, nodeKind: 'real', release });
    for (const node of lab.nodes) expect(existsSync(join(node.home, '.aisbf', 'aisbf.db'))).toBe(true);
    const { findings, exitCode } = await diagnoseBriefly(lab);
    expect(findings.map(({ layer, culprits, fix }) => ({ layer, culprits, fix }))).toEqual([
      { layer: 'database', culprits: [{ factor: 'everything', level: '*' }], fix: 'infrastructure' },
    ]);
    expect(exitCode).toBe(1);
  });
});
