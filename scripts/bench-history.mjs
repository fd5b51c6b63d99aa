// `npm run bench -- history [--runs N]`: how long the history of ten thousand runs of 400 test cases takes to answer (at most 300 ms are wanted), and how
// long the whole command takes with the start of the program.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { HistoryStore } from '../packages/nightly/dist/history/store.js';

const { values } = parseArgs({ options: { runs: { type: 'string', default: '10000' } } });
const RUNS = Number(values.runs);
const CASES = 400;
const BATCH = 100;
const REPEATS = 5;
const DAYS = 30;
const HOUR_MS = 3_600_000;
const tool = fileURLToPath(new URL('../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-history-'));

/** One run an hour up to now. One test case in a hundred fails now and then, and a finding comes every tenth run for three runs. */
function runAt(nth) {
  const at = new Date(Date.now() - (RUNS - nth) * HOUR_MS).toISOString();
  const finding = { id: 'node-unreachable', title: 'aisbf-3 does not respond', severity: 'error', fingerprint: 'node 3', isWaived: false };
  const results = Array.from({ length: CASES }, (_, one) => ({
    testCase: `route-matrix/aisbf-${one}/-/-/-/-`,
    hasPassed: one % 100 > 0 || nth % 7 > 0,
  }));
  return {
    file: `${nth}.ndjson`,
    summary: {
      subject: { name: 'shop', addresses: [], scope: '' },
      allowed: [],
      at,
      exitCode: 0,
      isWhole: true,
      findings: nth % 10 < 3 ? [finding] : [],
      results,
    },
  };
}

/** Milliseconds that it takes, the median of some times. */
function median(work) {
  const took = Array.from({ length: REPEATS }, () => {
    const start = performance.now();
    work();
    return performance.now() - start;
  });
  return Math.round(took.toSorted((a, b) => a - b)[Math.floor(REPEATS / 2)]);
}

try {
  const store = new HistoryStore(join(folder, 'history.sqlite'));
  for (let nth = 0; nth < RUNS; nth += BATCH) store.add(Array.from({ length: Math.min(BATCH, RUNS - nth) }, (_, one) => runAt(nth + one)));
  store[Symbol.dispose]();
  const since = new Date(Date.now() - DAYS * 24 * HOUR_MS).toISOString();
  const answer = median(() => {
    const reading = new HistoryStore(join(folder, 'history.sqlite'));
    const [{ id: cluster }] = reading.series();
    reading.runs(cluster, since);
    reading.failedCases(cluster, since);
    reading[Symbol.dispose]();
  });
  const command = median(() => {
    const { status, stderr } = spawnSync(process.execPath, [tool, 'history', folder], { encoding: 'utf8' });
    if (status !== 0) throw new Error(`Failed to read the history: ${stderr}. Please run npm run build first.`);
  });
  const size = statSync(join(folder, 'history.sqlite')).size / 2 ** 20;
  process.stdout.write(
    `history of ${RUNS} runs of ${CASES} test cases (${size.toFixed(1)} MB): read in ${answer} ms; the whole command takes ${command} ms\n`,
  );
} finally {
  rmSync(folder, { recursive: true, force: true });
}
