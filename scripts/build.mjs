// `npm run build`: each package's dist. The lab is what tsc makes of it. The others are bundled into a few files: Node takes longer to find and
// link 340 small modules than to ask a small cluster everything, and a lab starts many fake nodes. aisbf-check has the packages in it that
// `diagnose` needs. What a command loads later, or not at all, stays a package of its own.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { rolldown } from 'rolldown';
import { keepReachable, markOptional } from './build/declarations.mjs';
import { writeForwardingModules } from './build/forwarding.mjs';

/** The files that others load by name, with their sources: the command line, the library's entries, and the plugin's processes. */
const ENTRIES = {
  'cli/main': 'cli/main',
  index: 'public/index',
  'checks/toolkit': 'checks/toolkit',
  commands: 'public/commands',
  runs: 'public/runs',
  'vitest/index': 'run/vitest/index',
  'vitest/global-setup-entry': 'run/vitest/plugin/global-setup-entry',
  'vitest/runner-entry': 'run/vitest/plugin/runner-entry',
  'vitest/spec-file-entry': 'run/vitest/plugin/spec-file-entry',
};
// All of licences that allow it: what is of another kind (JMESPath's is MPL) stays a package of its own.
const BUNDLED = [
  '@clack/prompts',
  '@opentelemetry/api',
  '@opentelemetry/core',
  '@opentelemetry/exporter-trace-otlp-http',
  '@opentelemetry/exporter-trace-otlp-proto',
  '@opentelemetry/otlp-transformer',
  '@opentelemetry/resources',
  '@opentelemetry/semantic-conventions',
  'allure-js-commons',
  'cli-table3',
  'commander',
  'es-toolkit',
  'fake-aisbf',
  'fast-json-stable-stringify',
  'fastest-levenshtein',
  'find-up-simple',
  'hono',
  'ioredis',
  'marked',
  'marked-terminal',
  'minisearch',
  'mysql2',
  'picocolors',
  'prom-client',
  'proper-lockfile',
  'semver',
  'tinyglobby',
  'wrap-ansi',
  'yaml',
  'zod',
];
/** What they would load and not use, by package. */
const NOT_LOADED = [
  ['undici', 'node:http'],
  ['undici', 'node:http2'],
  ['commander', 'node:child_process'],
  // For exemplars of a process's own metrics.
  ['prom-client', '@opentelemetry/api'],
];
/** What marked-terminal would bring along for languages and emoji that our pages do not have: 40 packages. */
const PLAIN = ['cli-highlight', 'node-emoji'];
/** Small modules that several commands share, and that import no package. They go into the same file as the next. */
const SMALL =
  /aisbf-check[\\/]src[\\/](cli[\\/](process[\\/](io|exit-codes|interrupt)|output[\\/]short-path)|model[\\/](case-id|fingerprint|key|package-info|redacted)|report[\\/](json|one-line|progress|style)|cluster-file[\\/](addresses|problem|read-text|typing-mistakes)|record[\\/](body-cap|make-folder|scope-of-run)|changes[\\/]against[\\/]acceptances|probe[\\/]transports[\\/]error-codes|diagnose[\\/]policy[\\/]finding-aliases)\.ts$|es-toolkit[\\/].*[\\/](difference|groupBy|intersection|mapValues|maxBy|partition|sumBy|uniq|uniqBy)\.mjs$/;
/** What every run prints with. Rolldown would make a file of each: two milliseconds a file. `--help` loads it too: none may import a check. */
const TEXT_REPORT =
  /aisbf-check[\\/]src[\\/]report[\\/](failing-cases|repeat|grid|grid-data|headline|single-node|terminal-notes|coverage|check-summary|truncation|finding-text|convergence|proxy-text|openssl-command|wrap|terminal-text)\.ts$/;
const root = fileURLToPath(new URL('..', import.meta.url));
const folder = (name) => join(root, 'packages', name);
const core = folder('aisbf-check');
const out = join(core, 'dist');
const MODULES = `${sep}node_modules${sep}`;

/** Compiles without a type check, which would take two thirds of the time. `npm run check` checks the types. */
function tsc(name, ...options) {
  const program = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const { status } = spawnSync(process.execPath, [program, '-p', join(folder(name), 'tsconfig.build.json'), '--noCheck', ...options], {
    stdio: ['ignore', 2, 2],
  });
  if (status !== 0) throw new Error(`Failed to build ${name}: tsc ended with an error, see above. Please mend the sources.`);
}

const isBare = (id) => /^[@a-z]/i.test(id) && !id.startsWith('node:') && !isAbsolute(id);
const packageOf = (id) => id.split('/', id.startsWith('@') ? 2 : 1).join('/');
const bundled = (name) => join(root, 'scripts', 'build', name);

/** Known when the fake node's package is compiled. */
let releaseList;
/** The releases' files are read here once, not at each start. */
const releases = {
  name: 'releases',
  load: (id) =>
    /fake-aisbf[\\/](src|dist)[\\/]release-list\.[jt]s$/.test(id) ? `export const RELEASES = ${JSON.stringify(releaseList)};` : null,
};

/** What aisbf-check takes from the fake node's package, and the module that it is. */
const FAKE_MODULES = { 'fake-aisbf/conformance': 'conformance/index', 'fake-aisbf/releases': 'releases' };

/** Says where a package is taken from: the runner's undici is the part that it uses; what is not bundled is left to Node. */
const packages = {
  name: 'packages',
  resolveId(id, importer) {
    if (NOT_LOADED.some(([owner, name]) => id === name && importer?.includes(MODULES + owner + sep))) return bundled('not-loaded.cjs');
    if (!isBare(id) || importer === undefined) return null;
    // From its sources: its own bundle has packages in it that are here already.
    if (packageOf(id) === 'fake-aisbf') return join(folder('fake-aisbf'), 'src', `${FAKE_MODULES[id]}.ts`);
    if (PLAIN.includes(id) && importer.includes(`${MODULES}marked-terminal${sep}`)) return bundled('plain-text.mjs');
    if (id === 'undici' && importer.startsWith(join(core, 'src', 'probe') + sep)) return bundled('undici.cjs');
    const isOurs = importer.startsWith(join(root, 'packages') + sep);
    // Packages of packages come along with those that need them.
    return isOurs && !BUNDLED.includes(packageOf(id)) ? { id, external: true } : null;
  },
};

/** Parts of undici that its index sets up and the lab and its nodes never use: fetch, WebSocket, mocks and caches, 90 ms of each start. */
const undiciParts = {
  name: 'undici-parts',
  resolveId(id, importer) {
    const isUnused = importer?.endsWith(join('undici', 'index.js')) && /^\.\/lib\/(web|mock|interceptor|cache)\//.test(id);
    return isUnused ? bundled('not-loaded.cjs') : null;
  },
};

/** These packages are CommonJS to Node. Of the modules beside it only what is used is taken: 0.1 MB of 0.6. */
const opentelemetry = {
  name: 'opentelemetry',
  async resolveId(id, importer) {
    const found = id.startsWith('@opentelemetry/') ? await this.resolve(id, importer, { skipSelf: true }) : null;
    return found && { ...found, id: found.id.replace(join('build', 'src'), join('build', 'esm')) };
  },
};

/** What fake-aisbf exports, its command line, and what it runs as processes. */
const FAKE_ENTRIES = [
  'index',
  'releases',
  'conformance/index',
  'msw/index',
  'net/index',
  'node/schema-sql',
  'upstreams/index',
  'upstreams/provider-server',
  'cli/main',
  'node/main',
  'upstreams/main',
];

/** What the lab exports, what it runs as processes, and what scripts of this repository load. */
const LAB_ENTRIES = [
  'index',
  'commands/index',
  'faults/toolkit',
  'reproduce/index',
  'scenarios/index',
  'vitest/index',
  'process/warden-main',
  'by-hand/prepare',
  'by-hand/providers',
  'docker/docker-engine',
  'docker/labels',
  'docker/relay-main',
  'engines',
  'real/install',
  'real/places',
  'start-lab',
];

/** Packages that stay ones: what is loaded now and then, and what has files beside its code. */
const LEFT = {
  'fake-aisbf': ['execa', 'node-sqlite3-wasm'],
  lab: ['aisbf-check', 'execa', 'fake-aisbf', 'jsonc-parser', 'vitest'],
  nightly: ['@aws-sdk/client-s3', 'aisbf-check', 'node-sqlite3-wasm'],
};

/** Testcontainers depends on ssh2, which tries to load these and works without them. */
const NATIVE_ADDONS = /^cpu-features$|\.node$/;

/**
 * Puts the modules that tsc made together, with the packages that they start with.
 * @returns the modules that it is made of
 */
async function bundleMade(name, entries) {
  const made = join(folder(name), 'dist');
  const bundle = await rolldown({
    input: Object.fromEntries(entries.map((entry) => [entry, join(made, `${entry}.js`)])),
    platform: 'node',
    // The fake providers keep a copy of msw. The handlers that users pass to their server must come from the user's own.
    external: (id, importer) =>
      NATIVE_ADDONS.test(id) ||
      (isBare(id) && LEFT[name].includes(packageOf(id))) ||
      (id === 'msw' && importer === join(made, 'msw', 'index.js')),
    makeAbsoluteExternalsRelative: false,
    // Some CommonJS dependencies of Testcontainers read `__dirname` when they load.
    transform: { define: { __dirname: 'import.meta.dirname' } },
    plugins: [releases, undiciParts],
  });
  const { output } = await bundle.generate({ format: 'esm', entryFileNames: '[name].js', chunkFileNames: 'chunks/[name].js' });
  await bundle.close();
  for (const entry of readdirSync(made, { recursive: true })) if (entry.endsWith('.js')) rmSync(join(made, entry));
  for (const { fileName, code } of output) {
    mkdirSync(dirname(join(made, fileName)), { recursive: true });
    writeFileSync(join(made, fileName), code);
  }
  keepReachable(made, entries);
  return output.flatMap(({ moduleIds = [] }) => moduleIds);
}

/** @returns the modules that it is made of */
async function bundleCore() {
  const input = Object.fromEntries(Object.entries(ENTRIES).map(([name, source]) => [name, join(core, 'src', `${source}.ts`)]));
  const bundle = await rolldown({
    input,
    platform: 'node',
    plugins: [opentelemetry, packages, releases],
    transform: { target: 'es2023' },
    tsconfig: join(core, 'tsconfig.build.json'),
    // What we need of the fake node's package, the list of releases, comes without what reads their files.
    treeshake: { moduleSideEffects: [{ test: /fake-aisbf[\\/]src/, sideEffects: false }] },
  });
  const { output } = await bundle.write({
    dir: out,
    format: 'esm',
    entryFileNames: '[name].js',
    chunkFileNames: 'chunks/[name].js',
    comments: false,
    codeSplitting: { groups: [{ name: 'text-report', test: (id) => TEXT_REPORT.test(id) || SMALL.test(id) }] },
  });
  await bundle.close();
  const missing = Object.keys(ENTRIES).filter((name) => !existsSync(join(out, `${name}.js`)));
  if (missing.length > 0)
    throw new Error(`Failed to bundle aisbf-check: there is no ${missing.join(', ')}. Please see what rolldown printed.`);
  return output.flatMap(({ moduleIds = [] }) => moduleIds);
}

/** The licences of what was copied in ask to go with it. */
function writeLicenses(name, modules) {
  const folders = modules
    .filter((id) => id.includes(MODULES))
    .map((id) => {
      const at = id.lastIndexOf(MODULES) + MODULES.length;
      return id.slice(0, at) + packageOf(id.slice(at).replaceAll(sep, '/'));
    });
  const notices = [...new Set(folders)].sort().map((from) => {
    const { name, version, license } = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8'));
    const file = readdirSync(from).find((entry) => /^licen[cs]e/i.test(entry));
    const text = file === undefined ? 'It brings no text of its licence.' : readFileSync(join(from, file), 'utf8').trim();
    return `${name} ${version} (${license ?? 'see below'})\n\n${text}\n`;
  });
  writeFileSync(join(folder(name), 'dist', 'LICENSES.txt'), `Packages that are copied into these files.\n\n${notices.join('\n----\n\n')}`);
}

// Modules that were removed from src must not stay in dist, and so in the package.
for (const name of ['fake-aisbf', 'aisbf-check', 'lab', 'nightly']) rmSync(join(folder(name), 'dist'), { recursive: true, force: true });
tsc('fake-aisbf');
({ RELEASES: releaseList } = await import(pathToFileURL(join(folder('fake-aisbf'), 'dist', 'release-list.js')).href));
writeLicenses('fake-aisbf', await bundleMade('fake-aisbf', FAKE_ENTRIES));
tsc('aisbf-check', '--emitDeclarationOnly');
keepReachable(out, Object.values(ENTRIES));
markOptional(join(out, 'compat', 'lab.d.ts'), 'aisbf-check-lab');
writeLicenses('aisbf-check', await bundleCore());
writeForwardingModules(out);
tsc('lab');
writeLicenses('lab', await bundleMade('lab', LAB_ENTRIES));
markOptional(join(folder('lab'), 'dist', 'api', 'diagnosis.d.ts'), 'aisbf-check');
for (const file of ['connect', 'ready-when']) markOptional(join(folder('lab'), 'dist', 'docker', `${file}.d.ts`), 'testcontainers');
tsc('nightly');
writeLicenses('nightly', await bundleMade('nightly', ['commands/index', 'fleet/cluster-process', 'history/store']));
