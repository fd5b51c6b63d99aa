import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { packagesOf } from './surface/checkout.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const released = join(root, 'fixtures', 'released');
const commitsWith = (part: string) => readdirSync(released).filter((commit) => existsSync(join(released, commit, part)));
const packages = packagesOf(root);

/** Returns the names of the exported values of each entry point. The declarations have one namespace per entry point. */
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

test.each(commitsWith('program'))('the program written for %s compiles and runs', (commit) => {
  const run = (...words: readonly string[]): string => execFileSync(process.execPath, words, { cwd: root, encoding: 'utf8' });
  // The output goes inside the repository, where the packages resolve by name.
  mkdirSync(join(root, 'reports'), { recursive: true });
  const folder = mkdtempSync(join(root, 'reports', 'program-'));
  try {
    run(join(root, 'node_modules/typescript/bin/tsc'), '-p', join(released, commit, 'program'), '--outDir', folder);
    // The program checks one node, then re-evaluates its own record.
    expect(run(join(folder, 'program', 'program.js'))).toMatch(/no-server-banner\/n1\/-\/-\/-\/-.* (\w+) \1 \d+\n$/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

describe.each(commitsWith('surface'))('programs written for %s', (commit) => {
  test.each(entriesOf(commit))('find every value of %s, entry %s', (name, entry, names) => {
    const code = packages.find((one) => one.name === name)?.entries.find((one) => one.name === entry)?.code ?? '';
    // Node loads the bundle directly, because Vitest would transform it first.
    const today: object = createRequire(import.meta.url)(code);
    expect(names.length).toBeGreaterThan(0);
    expect(names.filter((value) => !(value in today))).toEqual([]);
  });
});
