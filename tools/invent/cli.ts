import { randomInt } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { allChecks, assessOnItsDay, readRecord } from 'aisbf-check/runs';
import { drawFailures } from './draw.js';
import type { Failure } from './failure.js';
import { keptOutcome, recordPath } from './outcome.js';
import { reportOf, type Tried } from './report.js';
import { tryAll } from './try-all.js';

const HELP = `Usage: npm run bench -- invent [options] [part...]

compose failures from a seed, inject each into a lab, and compare the diagnosis
with what follows from the composition

  part             only failures whose names contain it

Options:
  --seed <n>       default: a new one. The same seed resumes where it stopped
  --count <n>      how many failures are drawn (default: 200)
  --jobs <n>       labs at once (default: 3)
  --records <dir>  where each seed keeps its records (default: reports/invent)
  --judge          start no lab: judge the kept records with today's sources
  -h, --help       display help for command`;

const OPTIONS = {
  seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
  count: { type: 'string', default: '200' },
  jobs: { type: 'string', default: '3' },
  records: { type: 'string' },
  judge: { type: 'boolean', default: false },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

const say = (text: string): void => void process.stdout.write(`${text}\n`);

function wholeNumber(option: string, text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error(`Failed to read --${option}: "${text}" is not a whole number above 0. Please give one.`);
}

async function readTried(folder: string, failures: readonly Failure[], judgesAgain: boolean): Promise<readonly Tried[]> {
  const tried: Tried[] = [];
  for (const failure of failures) {
    const kept = keptOutcome(folder, failure);
    if (kept === undefined) continue;
    const { document } = judgesAgain ? assessOnItsDay(await readRecord(recordPath(folder, failure)), allChecks) : kept;
    tried.push({ ...kept, failure, document });
  }
  return tried;
}

/** Tests the diagnosis with randomly generated failures. Returns exit code 1 if an accuracy target is missed, and 2 if a failure was not tried. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const { values, positionals: parts } = parseArgs({ args: [...args], allowPositionals: true, options: OPTIONS });
  if (values.help) {
    say(HELP);
    return 0;
  }
  const drawn = drawFailures(wholeNumber('seed', values.seed), wholeNumber('count', values.count));
  const failures = drawn.filter(({ name }) => parts.length === 0 || parts.some((part) => name.includes(part)));
  const folder = resolve(values.records ?? join(root, 'reports', 'invent'), values.seed);
  say(`Seed ${values.seed}, records in ${folder}\n`);
  if (!values.judge) {
    mkdirSync(folder, { recursive: true });
    const open = failures.filter((failure) => keptOutcome(folder, failure) === undefined);
    await tryAll(open, folder, wholeNumber('jobs', values.jobs));
  }
  const tried = await readTried(folder, failures, values.judge);
  const { text, meetsAims } = reportOf(tried);
  say(`${text}\nnot tried: ${failures.length - tried.length} of ${failures.length}`);
  if (tried.length < failures.length) return 2;
  return meetsAims ? 0 : 1;
}
