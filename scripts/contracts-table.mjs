// Writes what nodes showed in the contract suite into releases/VERSION.json. That file must be there, with its version and quirks.
//   npm run update -- contracts                                  runs the suite on released nodes of every release
//   npm run update -- contracts --kind real-0.99.87           on one (repeatable); the files of the others stay
//   npm run update -- contracts --from reports/contract.json  takes the results of an earlier run
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const root = fileURLToPath(new URL('..', import.meta.url));
const { values } = parseArgs({ options: { from: { type: 'string', multiple: true }, kind: { type: 'string', multiple: true } } });

const SUITES = ['contract', 'outages', 'provider-types'].map((name) => `tests/sweeps/contract/${name}.test.ts`);

function suite(kind) {
  mkdirSync(join(root, 'reports'), { recursive: true });
  const json = join(root, 'reports', `contract-${kind ?? 'all'}.json`);
  const env = {
    ...process.env,
    ...(kind === undefined ? { AISBF_CHECK_RELEASES: 'all', AISBF_CHECK_KIND: 'real' } : { AISBF_CHECK_KIND: kind }),
  };
  const args = ['run', '--maxWorkers=1', ...SUITES, '--reporter=default', '--reporter=json', `--outputFile.json=${json}`];
  spawnSync(process.execPath, [join(root, 'node_modules', 'vitest', 'vitest.mjs'), ...args], { cwd: root, env, stdio: ['ignore', 2, 2] });
  if (!existsSync(json)) throw new Error('Failed to run the contract suite: it left no results. Please see above.');
  return json;
}

/** One row per test of a released kind: { kind, topic, title, status, noted }. */
function results(file) {
  const { testResults } = JSON.parse(readFileSync(file, 'utf8'));
  return testResults.flatMap(({ assertionResults }) =>
    assertionResults.flatMap(({ ancestorTitles, title, status, meta }) => {
      const kept = ancestorTitles.findIndex((one) => one.startsWith('kept by '));
      const [, nodes, name] = /^kept by (fake|real)-(.+)$/.exec(ancestorTitles[kept] ?? '') ?? [];
      if (nodes !== 'real') return [];
      return [{ name, topic: ancestorTitles.slice(kept + 1).join(', '), title, status, noted: meta?.noted }];
    }),
  );
}

const FOLDER = join(root, 'releases');
const REPAIRED = /-repaired$/;

/** What one release shows of one behaviour, in a word: what it was seen to do, else that it keeps the contract. */
const word = ({ status, noted }) => (noted === undefined ? (status === 'passed' ? 'kept' : 'DEPARTS') : noted.seen);

/** What was seen of a release is what its nodes showed in this run, and nothing else. */
function writeReleases(rows) {
  for (const name of new Set(rows.map((row) => row.name))) {
    const own = rows.filter((row) => row.name === name && ['passed', 'failed'].includes(row.status));
    const behaviours = Object.fromEntries(own.filter(({ noted }) => noted?.id !== undefined).map(({ noted }) => [noted.id, noted.seen]));
    const suite = {};
    for (const row of own) suite[row.topic] = { ...suite[row.topic], [row.title]: word(row) };
    const file = join(FOLDER, `${name.replace(REPAIRED, '')}.json`);
    if (!existsSync(file))
      throw new Error(`Failed to write what ${name} shows: there is no ${file}. Please write it first (docs/internals/extending.md).`);
    const release = { ...JSON.parse(readFileSync(file, 'utf8')), [REPAIRED.test(name) ? 'seenRepaired' : 'seen']: { behaviours, suite } };
    writeFileSync(file, `${JSON.stringify(release, null, 2)}\n`);
    process.stderr.write(`wrote ${file}: ${own.length} behaviours of ${name}\n`);
  }
}

const asked = values.from ?? (values.kind === undefined ? [suite()] : values.kind.map(suite));
const rows = asked.flatMap(results);
if (rows.length === 0)
  throw new Error('Failed to write the results: no released node was asked. Please run npm run setup -- --real first.');
writeReleases(rows);
