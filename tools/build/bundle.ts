import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { type ChunkingContext, type CodeSplittingGroup, type Plugin, rolldown } from 'rolldown';
import { RELEASES } from '../../packages/fake-aisbf/src/release-list.js';
import type { Entries } from './entries.js';
import { readManifest, root } from './manifest.js';

/** aisbf-check installs without fake-aisbf, so it contains these two modules of it. */
const SHARED_SOURCES: Readonly<Record<string, string>> = {
  'fake-aisbf/conformance': 'packages/fake-aisbf/src/conformance/index.ts',
  'fake-aisbf/releases': 'packages/fake-aisbf/src/releases.ts',
};

/** Rolldown imports the helpers for syntax such as `await using` under this name. */
const COMPILER_HELPERS = '@oxc-project/runtime';

const inlineReleaseList: Plugin = {
  name: 'inline-release-list',
  load: { filter: { id: /fake-aisbf\/src\/release-list\.ts$/ }, handler: () => `export const RELEASES = ${JSON.stringify(RELEASES)};` },
};

/** Leaves every package to Node, and rejects one that users would not have installed. */
function externalPackages(folder: string): Plugin {
  const { name, dependencies, peerDependencies } = readManifest(folder);
  return {
    name: 'external-packages',
    resolveId: {
      filter: { id: /^[@a-z][^:]*$/ },
      handler(id) {
        const imported = id.split('/', id.startsWith('@') ? 2 : 1).join('/');
        if (imported === COMPILER_HELPERS) return null;
        if (imported in dependencies || imported in peerDependencies) return { id, external: true, moduleSideEffects: false };
        const source = SHARED_SOURCES[id];
        if (source !== undefined) return join(root, source);
        throw new Error(`Failed to build ${name}: it imports ${imported} without declaring it. Please add it to its dependencies.`);
      },
    },
  };
}

const ALWAYS_LOADED = ['commander', 'fastest-levenshtein', 'find-up-simple'];

/** Rolldown would make a file of each helper that several commands share, at 2 ms a file. */
function sharedHelpers(name: string, packages: readonly string[]): CodeSplittingGroup {
  // Many paths of imports lead to the same module, and each question to Rolldown is slow.
  const known = new Map<string, boolean>();
  function importsOnlyPackages(id: string, context: ChunkingContext): boolean {
    if (!id.endsWith('.ts')) return id.startsWith('node:') || packages.includes(id);
    const result = known.get(id) ?? context.getModuleInfo(id)?.importedIds.every((imported) => importsOnlyPackages(imported, context));
    known.set(id, result ?? false);
    return result ?? false;
  }
  return {
    test: /aisbf-check[\\/]src[\\/](?!checks|diagnose.findings|report.outbound)/,
    minShareCount: 2,
    debugName: name,
    name: (id, context) => (importsOnlyPackages(id, context) ? name : null),
  };
}

/** `--help` loads only the first group. */
const helperGroups = () => [
  sharedHelpers('helpers', ALWAYS_LOADED),
  sharedHelpers('run-helpers', [
    ...ALWAYS_LOADED,
    '@exodus/bytes/encoding-lite.js',
    'es-toolkit',
    'zod',
    'eventsource-parser',
    'fast-json-stable-stringify',
  ]),
];

/** Joins our own modules into a few files, because Node takes longer to load hundreds of modules than to test a small cluster. */
export async function bundle(folder: string, entries: Entries): Promise<void> {
  const build = await rolldown({
    input: mapValues(entries, (source) => join(folder, 'src', `${source}.ts`)),
    platform: 'node',
    plugins: [externalPackages(folder), inlineReleaseList],
    transform: { target: 'node26' },
    tsconfig: join(folder, 'tsconfig.build.json'),
    // This keeps the code that reads the releases' files out of aisbf-check's start.
    treeshake: { moduleSideEffects: [{ test: /fake-aisbf[\\/]src/, sideEffects: false }] },
  });
  await build.write({
    dir: join(folder, 'dist'),
    format: 'esm',
    chunkFileNames: 'chunks/[name].js',
    comments: false,
    codeSplitting: { groups: helperGroups() },
  });
  await build.close();
}
