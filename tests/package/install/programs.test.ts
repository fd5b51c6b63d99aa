import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'acorn';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { documentedImports } from './documented-imports.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));

const manifest = z.object({
  version: z.string(),
  engines: z.object({ node: z.string() }),
  bin: z.record(z.string(), z.string()),
  exports: z.record(z.string(), z.union([z.string(), z.record(z.string(), z.string())])),
  dependencies: z.record(z.string(), z.string()),
});
const manifestIn = async (folder: string) => manifest.parse(JSON.parse(await readFile(join(root, folder, 'package.json'), 'utf8')));

/** Lists every executable that npm links, from the packages and from the root package that a git install uses. */
const programs = (
  await Promise.all(
    ['.', 'packages/aisbf-check', 'packages/fake-aisbf'].map(async (folder) =>
      Object.entries((await manifestIn(folder)).bin).map(([name, file]) => [join(folder, file), name] as const),
    ),
  )
).flat();

test.each(programs)('%s: Node.js 12 can parse it', async (file) => {
  const text = await readFile(join(root, file), 'utf8');
  // Node.js 12 supports ECMAScript 2019 and import(). Parsing as a script makes a static import or top-level await an error.
  const script = text.replaceAll(/\bimport\(/g, 'load(');
  expect(() => parse(script, { ecmaVersion: 2019, sourceType: 'script', allowHashBang: true })).not.toThrow();
});

test.each(programs)('%s reports the required Node.js version before it does anything else', async (file, name) => {
  const { engines } = await manifestIn('.');
  const older = "Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '24.21.0' } });";
  const preloaded = `data:text/javascript,${encodeURIComponent(older)}`;
  const { stdout, stderr, exitCode } = await execa(process.execPath, ['--import', preloaded, join(root, file), '--version'], {
    reject: false,
  });
  expect({ stdout, stderr, exitCode }).toEqual({
    stdout: '',
    stderr: `Node.js 24.21.0 is too old: ${name} needs ${engines.node.replace('>=', '')} or newer`,
    exitCode: 70,
  });
});

test('the root package.json matches that of packages/aisbf-check', async () => {
  const [rootManifest, core] = await Promise.all([manifestIn('.'), manifestIn('packages/aisbf-check')]);
  const inside = (path: string): string => path.replace('./', './packages/aisbf-check/');
  const expected = Object.entries(core.exports).map(([entry, to]) => {
    if (entry === './package.json') return [entry, to];
    return [
      entry,
      typeof to === 'string' ? inside(to) : Object.fromEntries(Object.entries(to).map(([kind, path]) => [kind, inside(path)])),
    ];
  });
  expect(rootManifest.exports).toEqual(Object.fromEntries(expected));
  expect(rootManifest).toMatchObject({ version: core.version, engines: core.engines, dependencies: core.dependencies });
});

test.each(['fake-aisbf', 'lab', 'nightly'])('the root package.json declares the dependencies of packages/%s', async (name) => {
  const text = await readFile(join(root, 'packages', name, 'package.json'), 'utf8');
  expect(await manifestIn('.')).toMatchObject(manifest.pick({ dependencies: true }).parse(JSON.parse(text)));
});

test('the docs and generated files import only what an install from git exports', async () => {
  const exported = Object.keys((await manifestIn('.')).exports).map((subpath) => `aisbf-check${subpath.slice(1)}`);
  const specifiers = documentedImports.map(({ specifier }) => specifier);
  expect(specifiers).toEqual(expect.arrayContaining(['aisbf-check/vitest', 'aisbf-check/lab/reproduce', 'aisbf-check/fake/msw']));
  expect(specifiers.filter((specifier) => !exported.includes(specifier))).toEqual([]);
});

test.each(['setup', 'demo', 'test'])('npm run %s asks for a newer Node.js, and fetches none', async (script) => {
  const older = "Object.defineProperty(process.versions, 'node', { value: '20.20.2' });";
  const args = ['--import', `data:text/javascript,${encodeURIComponent(older)}`, join(root, 'scripts', `${script}.mjs`)];
  expect(await execa(process.execPath, args, { reject: false })).toMatchObject({
    stderr: 'Failed to set up: Node 20.20.2 is too old. Please use Node 26 or newer.',
    exitCode: 1,
  });
});
