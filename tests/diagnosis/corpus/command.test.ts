import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const corpus = (...args: readonly string[]) => execa('node', [join(root, 'tools/run.mjs'), 'corpus', ...args], { reject: false });

describe('npm run corpus', () => {
  let folder: string;
  let small: readonly string[];
  const page = () => join(folder, 'corpus', 'released.yaml');

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'aisbf-check-corpus-'));
    small = ['--corpus', join(folder, 'corpus')];
    await mkdir(join(folder, 'corpus'));
    await mkdir(join(folder, 'new'));
    for (const name of ['0.99.87-healthy', '0.99.87-n3-on-another-database'])
      await copyFile(join(root, 'fixtures/records', `${name}.ndjson`), join(folder, 'new', `${name.replace('0.99.87-', '')}.ndjson`));
  });
  afterAll(() => rm(folder, { recursive: true }));

  it('adds a record only together with its expected result', async () => {
    const add = [...small, '--add', join(folder, 'new'), '--pack', 'released'];
    const refused = await corpus(...add);
    expect(refused.stderr).toContain('Please put n3-on-another-database.expected.json beside it.');
    const expected = { id: 'node-on-other-database', expected: { layer: 'database', culprits: [{ factor: 'node', level: 'n3' }] } };
    await writeFile(join(folder, 'new', 'n3-on-another-database.expected.json'), JSON.stringify(expected));
    expect((await corpus(...add)).stdout).toContain(
      '1 of 1 records with faults name every component that is wrong, 0 accuse an innocent one',
    );
    expect(await readFile(page(), 'utf8')).toContain(
      '    - node-on-another-database, node n3, error, layer database, fix infrastructure\n',
    );
  });

  it('prints a difference and exits 1, and --accept stores it', async () => {
    const right = await readFile(page(), 'utf8');
    await writeFile(page(), right.replace('node n3, error', 'node n2, error'));
    const different = await corpus(...small, 'another-database');
    expect(different.exitCode).toBe(1);
    expect(different.stdout).toContain(
      [
        'n3-on-another-database',
        '  - node-on-another-database, node n2, error, layer database, fix infrastructure',
        '  + node-on-another-database, node n3, error, layer database, fix infrastructure',
      ].join('\n'),
    );
    expect((await corpus(...small, '--accept')).exitCode).toBe(0);
    expect(await readFile(page(), 'utf8')).toBe(right);
  });

  it('accepts a worse result only with --accept-worse', async () => {
    const right = await readFile(page(), 'utf8');
    // With this expected result, the same finding is a false positive.
    const other = right.replace('node-on-other-database, node n3', 'node-on-other-database, node n1');
    await writeFile(page(), other);
    const refused = await corpus(...small, '--accept');
    expect(refused.exitCode).toBe(1);
    expect(refused.stdout).toContain('  worse: accuses node n3');
    expect(await readFile(page(), 'utf8')).toBe(other);
    expect((await corpus(...small, '--accept-worse')).exitCode).toBe(0);
    expect(await readFile(page(), 'utf8')).toContain('    - accuses node n3\n');
  });
});
