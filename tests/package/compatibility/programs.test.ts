import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { groupBy } from 'es-toolkit';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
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

/** Compiles all programs in one run, because reading our declarations takes most of the time. */
async function compileInto(folder: string, commits: readonly string[]): Promise<void> {
  const configs = commits.map((commit) => {
    const program = join(released, commit, 'program');
    const { include, ...settings }: { include: string[] } = JSON.parse(readFileSync(join(program, 'tsconfig.json'), 'utf8'));
    return { file: join(program, 'tsconfig.json'), include: include.map((pattern) => join(program, pattern)), settings };
  });
  for (const group of Object.values(groupBy(configs, ({ settings }) => JSON.stringify(settings)))) {
    const compilerOptions = { rootDir: released, outDir: folder };
    const config = { extends: group[0]?.file, compilerOptions, include: group.flatMap(({ include }) => include), exclude: [] };
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
    await execa(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-p', folder], { cwd: root });
  }
}

describe('the program written for', () => {
  const commits = commitsWith('program');
  let folder: string;

  beforeAll(async () => {
    // The output goes inside the repository, where the packages resolve by name.
    mkdirSync(join(root, 'reports'), { recursive: true });
    folder = mkdtempSync(join(root, 'reports', 'program-'));
    await compileInto(folder, commits);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test.each(commits)('%s compiles and runs', (commit) => {
    const output = execFileSync(process.execPath, [join(folder, commit, 'program', 'program.js')], { cwd: root, encoding: 'utf8' });
    // The program checks one node, then re-evaluates its own record.
    expect(output).toMatch(/no-server-banner\/n1\/-\/-\/-\/-.* (\w+) \1 \d+\n$/);
  });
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
