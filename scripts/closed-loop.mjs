// `npm run bench -- reproduce DIR [--by-comparison] [--released]`: whether each run record of `aisbf-check score --records DIR` is enough to
// reproduce its fault, in a process that knows nothing else. `--released` says that the records are of released nodes.
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { path } from './generated.mjs';

const TOOL = path('packages/aisbf-check/bin/aisbf-check.js');
const MINUTES = 3;

/** What `reproduce` says of a record without a finding. */
const NO_FINDING = /nothing is wrong in it|the run was inconclusive/;

/** One record in a process of its own; what it says in place of a document is its error. */
const reproduce = (record, out, more) =>
  new Promise((resolve) => {
    const words = [TOOL, 'reproduce', record, '--json', '--within', String(MINUTES), '--out', out, ...more];
    const since = performance.now();
    execFile(process.execPath, words, { maxBuffer: 2 ** 28 }, (_, stdout, stderr) => {
      const seconds = Math.round((performance.now() - since) / 1000);
      resolve(stdout === '' ? { error: stderr.trim().split('\n').at(-1), seconds } : { ...JSON.parse(stdout), seconds });
    });
  });

const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

function missLine(name, { best, error }) {
  if (error !== undefined) return `- \`${name}\`: ${error}`;
  if (best === null) return `- \`${name}\`: no fault of the lab fails alike`;
  return `- \`${name}\`: \`${best.faults.join(' with ')}\` has ${best.likeness.same} of ${best.likeness.of} failures, and leads to: ${best.found.join('; ') || 'nothing'}`;
}

/**
 * @param way which share is demanded, and options of `reproduce`
 * @returns the lines of a section, and whether as many were reproduced; records without a finding do not count
 */
async function closedLoop(folder, { demanded, words = [] }) {
  const expectedOf = (file) => join(folder, file.replace(/ndjson$/, 'expected.json'));
  // Healthy labs leave records too, and no fault to reproduce.
  const records = readdirSync(folder).filter((file) => file.endsWith('.ndjson') && existsSync(expectedOf(file)));
  const out = mkdtempSync(join(tmpdir(), 'aisbf-check-loop-'));
  const [results, unseen] = [[], []];
  const waiting = records.toSorted().values();
  const work = async () => {
    for (const file of waiting) {
      const expected = JSON.parse(readFileSync(expectedOf(file), 'utf8'));
      const result = await reproduce(join(folder, file), join(out, file), words);
      if (NO_FINDING.test(result.error)) {
        unseen.push(file.replace(/\.ndjson$/, ''));
        process.stderr.write(`closed loop: no finding in ${file}\n`);
        continue;
      }
      const isSame = result.best?.findsTheSame === true;
      const isFault = result.best?.faults.length === 1 && result.best.faults[0].split(':')[0] === expected.id;
      results.push({ name: file.replace(/\.ndjson$/, ''), result, isSame, isFault });
      process.stderr.write(`closed loop: ${results.length}/${records.length} ${isSame ? '✓' : '✗'} ${file} (${result.seconds} s)\n`);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  rmSync(out, { recursive: true, force: true });
  const same = results.filter(({ isSame }) => isSame);
  const misses = results.filter(({ isSame }) => !isSame).toSorted((a, b) => a.name.localeCompare(b.name));
  const slow = results.filter(({ result }) => result.seconds > 60).map(({ name, result }) => `\`${name}\` (${result.seconds} s)`);
  const isEnough = same.length >= results.length * demanded;
  return {
    isEnough,
    lines: [
      '| records | same finding and suspects | the very fault | seconds, median | most |',
      '|---|---|---|---|---|',
      `| ${results.length} | ${same.length} | ${results.filter(({ isFault }) => isFault).length} | ${median(results.map(({ result }) => result.seconds))} | ${Math.max(...results.map(({ result }) => result.seconds))} |`,
      ...(slow.length === 0 ? [] : ['', `More than a minute: ${slow.toSorted().join(', ')}.`]),
      ...(unseen.length === 0 ? [] : ['', `No check of these clusters reaches what was wrong: ${unseen.toSorted().join(', ')}.`]),
      ...(misses.length === 0 ? [] : ['', ...misses.map(({ name, result }) => missLine(name, result))]),
    ],
  };
}

const { values, positionals } = parseArgs({
  options: { 'by-comparison': { type: 'boolean' }, released: { type: 'boolean' } },
  allowPositionals: true,
});
const [records] = positionals;
if (records === undefined) {
  process.stderr.write('Failed to reproduce: no folder is named. Please name one that `aisbf-check score --records DIR` has written.\n');
  process.exit(64);
}
const way = values['by-comparison'] ? { demanded: 0.8, words: ['--by-comparison'] } : { demanded: values.released ? 0.9 : 0.95 };
const { lines, isEnough } = await closedLoop(records, way);
console.log(lines.join('\n'));
process.exitCode = isEnough ? 0 : 1;
