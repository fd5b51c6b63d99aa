import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { partition } from 'es-toolkit';
import { addRecords } from './add-records.js';
import { chooseRecords } from './choose.js';
import { type Difference, differenceOf, differenceText } from './difference.js';
import { judgeAll } from './judge-all.js';
import { plantedBlameText } from './planted-blame.js';
import { hasCurrentProbes } from './probe-revision.js';
import { quotedErrorsText } from './quoted-errors.js';
import { type Pack, readPacks, writeExpected } from './store.js';
import type { Expectation, StoredRecord } from './stored.js';
import { traceOf } from './trace.js';
import { unrelatedDifferencesText } from './unrelated-differences.js';

/** Summarizes in how many records the diagnosis names every faulty component, and in how many it suspects a healthy one. */
function summaryText(all: readonly Expectation[]): string {
  const faulty = all.filter(({ faults }) => faults.length > 0);
  const healthy = all.filter(({ faults }) => faults.length === 0);
  const naming = faulty.filter(({ wrong }) => !wrong.some((line) => line.startsWith('misses ')));
  const accusing = faulty.filter(({ wrong }) => wrong.some((line) => line.startsWith('accuses ')));
  const quiet = healthy.filter(({ wrong }) => wrong.length === 0);
  const passing = healthy.filter(({ says }) => says.includes('exit code 0'));
  return [
    `${naming.length} of ${faulty.length} records with faults name every component that is wrong, ${accusing.length} accuse an innocent one`,
    `${passing.length} of ${healthy.length} healthy clusters end with exit code 0, ${quiet.length} without even a warning`,
    `${all.filter(({ wrong }) => wrong.length === 0).length} of ${all.length} records are right in everything that is expected of them`,
  ].join('\n');
}

/** Older records show that stored data opens, and only current ones show what a run finds today. So they are counted apart. */
function summariesByAge(records: readonly StoredRecord[], judged: ReadonlyMap<string, Expectation>): string {
  const [current, older] = partition(records, ({ text }) => hasCurrentProbes(text));
  return Object.entries({ current, older })
    .filter(([, group]) => group.length > 0)
    .map(([age, group]) => `With ${age} probes:\n${summaryText(group.flatMap(({ name }) => judged.get(name) ?? []))}`)
    .join('\n');
}

function recordNamed(packs: readonly Pack[], name: string): string {
  const record = packs.flatMap(({ records }) => records.get(name) ?? []).at(0);
  if (record === undefined) {
    throw new Error(`Failed to show ${name}: there is no such record. Please take a name from fixtures/corpus/*.yaml.`);
  }
  return record;
}

/** Writes one record to a file below `folder`. @returns its path */
function showRecord(packs: readonly Pack[], name: string, folder: string): string {
  const record = recordNamed(packs, name);
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `${name}.ndjson`);
  writeFileSync(file, record);
  return file;
}

/** Stores the current diagnosis as the expectation for these differences. Packs (files of records) without one are not rewritten. */
function accept(
  corpus: string,
  packs: readonly Pack[],
  judged: ReadonlyMap<string, Expectation>,
  differences: readonly Difference[],
): void {
  const accepted = new Set(differences.map(({ name }) => name));
  function updated(name: string, was: Expectation): Expectation {
    const now = accepted.has(name) ? judged.get(name) : undefined;
    // `reproduce` ranks faults by `fails`, so a reworded finding must not add it to a record.
    return now === undefined ? was : { ...now, fails: was.fails === undefined ? undefined : now.fails };
  }
  for (const { name: pack, expected } of packs) {
    if (![...expected.keys()].some((name) => accepted.has(name))) continue;
    writeExpected(corpus, pack, new Map([...expected].map(([name, was]) => [name, updated(name, was)])));
  }
}

const HELP = `Usage: npm run corpus -- [options] [pattern...]

diagnose stored run records, and compare the findings with the expected ones

  pattern           only records whose names contain it, or those of the pack of
                    that name

Options:
  --accept          store the current findings as expected, unless they became
                    worse
  --accept-worse    store them even if they became worse
  --show <name>     write one record to a file, for aisbf-check judge
  --trace <name>    print what each pass of the diagnosis does to one record
  --add <dir>       add the records that the tool score wrote with --records
  --pack <name>     the pack that they are added to
  --corpus <dir>    where the records are (default: fixtures/corpus)
  -h, --help        display help for command`;

interface Acceptance {
  readonly better: boolean;
  readonly worse: boolean;
}

const print = (text: string): void => void process.stdout.write(`${text}\n`);

async function compare(corpus: string, packs: readonly Pack[], patterns: readonly string[], accepting: Acceptance): Promise<number> {
  const started = performance.now();
  const chosen = chooseRecords(packs, patterns);
  const judged = await judgeAll(chosen);
  const expected = new Map(packs.flatMap((pack) => [...pack.expected]));
  const differences = [...judged].flatMap(
    ([name, now]) => differenceOf(name, expected.get(name) ?? { ...now, says: [], wrong: [], snapshot: [] }, now) ?? [],
  );
  const accepted = differences.filter(({ worse }) => accepting.worse || (accepting.better && worse.length === 0));
  accept(corpus, packs, judged, accepted);
  for (const difference of differences) print(differenceText(difference));
  print(plantedBlameText([...judged.values()].flatMap(({ planted = [] }) => planted)));
  print(quotedErrorsText([...judged.values()].flatMap(({ quoted = [] }) => quoted)));
  print(unrelatedDifferencesText(judged));
  print(summariesByAge(chosen, judged));
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  print(
    `${judged.size} records in ${seconds} s, ${differences.length} differ${accepted.length > 0 ? `, ${accepted.length} accepted` : ''}`,
  );
  if (accepted.length === differences.length) return 0;
  print('Is that wanted? `npm run corpus -- --accept` expects it from now on.');
  return 1;
}

/** Runs the regression test of the diagnosis on stored run records. Returns exit code 1 if a difference is not accepted. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const { values, positionals: patterns } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      accept: { type: 'boolean', default: false },
      'accept-worse': { type: 'boolean', default: false },
      show: { type: 'string' },
      trace: { type: 'string' },
      add: { type: 'string' },
      pack: { type: 'string' },
      corpus: { type: 'string', default: join(root, 'fixtures', 'corpus') },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  const { corpus, show, trace, add, pack } = values;
  if (values.help) {
    print(HELP);
    return 0;
  }
  const packs = readPacks(corpus);
  if (show !== undefined) {
    print(`npx --no-install aisbf-check judge ${relative(process.cwd(), showRecord(packs, show, join(root, 'reports', 'corpus')))}`);
    return 0;
  }
  if (trace !== undefined) {
    print(traceOf(recordNamed(packs, trace)));
    return 0;
  }
  if (add !== undefined) {
    if (pack === undefined) throw new Error('Failed to add records: no pack is named. Please add --pack NAME.');
    const added = await addRecords({ corpus, packs, from: add, pack });
    print(summaryText([...added.values()]));
    return 0;
  }
  return await compare(corpus, packs, patterns, { better: values.accept, worse: values['accept-worse'] });
}
