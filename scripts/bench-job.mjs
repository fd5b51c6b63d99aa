// `npm run bench -- job [--nodes 3,20] [--released 3] [--runs N]`: how long a run with all permissions takes on healthy labs, beside its
// critical path; the median of some runs. Without `limits.observeMs`, for that waits whatever the cluster does.
// A lab of 50 nodes or more gets 16 requests at once.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parse, stringify } from 'yaml';
import { startLab } from '../packages/lab/dist/start-lab.js';
import { measured, median } from './bench/measure.mjs';
import { path } from './generated.mjs';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '3,20' },
    released: { type: 'string', default: '3' },
    runs: { type: 'string', default: '3' },
  },
});
const TOOL = path('packages/aisbf-check/bin/aisbf-check.js');
const LIMIT_MS = 20 * 60_000;
/** The processors that a large lab shares with its client respond to no more at once in time. */
const LARGE = { nodes: 50, inAll: 16 };

async function job(lab, folder, allow) {
  const [file, report] = [join(folder, 'cluster.yaml'), join(folder, 'report.json')];
  const cluster = parse(lab.clusterFile);
  const few = lab.nodes.length >= LARGE.nodes ? { inAll: LARGE.inAll } : {};
  writeFileSync(file, stringify({ ...cluster, allow, limits: { ...cluster.limits, observeMs: 0, ...few } }), { mode: 0o600 });
  const words = [TOOL, 'diagnose', '--cluster', file, '--report', `json=${report}`];
  const run = await measured(words, { env: lab.env, limitMs: LIMIT_MS, output: join(folder, 'time') });
  const { timing, spent } = JSON.parse(readFileSync(report, 'utf8'));
  return { ...run, path: timing.criticalPathMs / 1000, requests: spent.requests, completions: spent.completions };
}

async function rowsOf(nodes, nodeKind) {
  const lab = await startLab({ nodes, engine: 'native', nodeKind });
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-bench-'));
  try {
    const rows = [];
    for (const [what, allow] of [
      ['reading', []],
      ['all permissions', ['spends', 'mutates']],
    ]) {
      const runs = [];
      try {
        for (let run = 0; run < Number(values.runs); run += 1) runs.push(await job(lab, folder, allow));
      } catch (error) {
        // A run that finds something is no measurement of a healthy cluster.
        process.stderr.write(`${nodes} nodes, ${what}: ${error.message}\n`);
        continue;
      }
      const of = (key) => median(runs.map((one) => one[key]));
      const ratio = median(runs.map((one) => one.wall / one.path));
      const times = `${of('wall').toFixed(1)} s | ${of('path').toFixed(1)} s | ${ratio.toFixed(2)}x | ${of('cpu').toFixed(1)} s`;
      const kind = nodeKind === 'real' ? 'released' : 'fake';
      rows.push(`| ${nodes} ${kind} | ${what} | ${times} | ${of('requests')} | ${of('completions')} | ${Math.round(of('megabytes'))} MB |`);
      process.stderr.write(`${rows.at(-1)}\n`);
    }
    return rows;
  } finally {
    await lab.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

const counts = (text) =>
  text
    .split(',')
    .map(Number)
    .filter((count) => count > 0);
const rows = [];
for (const nodes of counts(values.nodes)) rows.push(...(await rowsOf(nodes, 'fake')));
for (const nodes of counts(values.released)) rows.push(...(await rowsOf(nodes, 'real')));
const table = [
  '| nodes | run | whole process | critical path | ratio | CPU | requests | completions | memory |',
  '|---|---|---|---|---|---|---|---|---|',
  ...rows,
].join('\n');
const caption = `Medians of ${values.runs} runs. ${cpus().length} CPUs (${cpus()[0].model.trim()}), which the nodes use too, Node ${process.versions.node}.`;
process.stdout.write(`${caption}\n\n${table}\n`);
