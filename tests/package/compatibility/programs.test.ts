import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { packagesOf } from './surface/checkout.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const released = join(root, 'fixtures', 'released');
const commits = readdirSync(released).filter((commit) => existsSync(join(released, commit, 'program')));
const packages = packagesOf(root);

/** Names of values that an entry exported, by the entry's name: its declarations list the exports of each in a namespace. */
function valuesIn(declarations: string): ReadonlyMap<string, readonly string[]> {
  const values = new Set([...declarations.matchAll(/^declare (?:const|function|class|let) (\w+)/gm)].map(([, name]) => name));
  const entries = [...declarations.matchAll(/^declare namespace (\w+) \{\s*export \{([^}]*)\}/gm)];
  return new Map(
    entries.map(([, entry = '', list = '']) => [
      entry.replaceAll('_', '-'),
      list
        .split(',')
        .map((item) => item.trim().split(' as '))
        .flatMap(([name = '', exported = name]) => (values.has(name) ? [exported] : [])),
    ]),
  );
}

const entriesOf = (commit: string) =>
  readdirSync(join(released, commit, 'surface', 'types')).flatMap((file) =>
    [...valuesIn(readFileSync(join(released, commit, 'surface', 'types', file), 'utf8'))].map(
      ([entry, names]) => [file.replace(/\.d\.ts$/, ''), entry, names] as const,
    ),
  );

describe.each(commits)('programs written for %s', (commit) => {
  test('compile and run', () => {
    const run = (...words: readonly string[]): string => execFileSync(process.execPath, words, { cwd: root, encoding: 'utf8' });
    // Below the repository, where the packages are found by their names.
    mkdirSync(join(root, 'reports'), { recursive: true });
    const folder = mkdtempSync(join(root, 'reports', 'program-'));
    try {
      run(join(root, 'node_modules/typescript/bin/tsc'), '-p', join(released, commit, 'program'), '--outDir', folder);
      // It judges one node, and its own record again.
      expect(run(join(folder, 'program', 'program.js'))).toMatch(/no-server-banner\/n1\/-\/-\/-\/-.* (\w+) \1 \d+\n$/);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test.each(entriesOf(commit))('find every value of %s, entry %s', (name, entry, names) => {
    const code = packages.find((one) => one.name === name)?.entries.find((one) => one.name === entry)?.code ?? '';
    // By Node itself: Vitest would transform each bundle first.
    const today: object = createRequire(import.meta.url)(code);
    expect(names.length).toBeGreaterThan(0);
    expect(names.filter((value) => !(value in today))).toEqual([]);
  });
});
