// `npm run bench -- peers [--size 20x50] [--delay 50] [--runs 3] [--specs]`: the reads of `npm run bench -- loop`, sent by other tools that this machine has:
// Vitest, k6, hurl and pytest-xdist. They look at the status only; aisbf-check compares responses between nodes and writes its record.
// `--specs` sends them as request specs, through `gate` and through Vitest, beside the bare loop and k6.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { clusterFile, startNodes } from './bench/cluster.mjs';
import { measured, median } from './bench/measure.mjs';
import { peersFor } from './bench/peers.mjs';
import { aimLines, specCommands } from './bench/specs.mjs';
import { path } from './generated.mjs';

const { values } = parseArgs({
  options: {
    size: { type: 'string', default: '20x50' },
    delay: { type: 'string', default: '50' },
    runs: { type: 'string', default: '3' },
    specs: { type: 'boolean', default: false },
  },
});
const TOKEN = 'bench-token-0001';
const PER_NODE = 4;
const [count, cells] = values.size.split('x').map(Number);
const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-peers-'));
const nodes = await startNodes(count, Number(values.delay), TOKEN);
const samples = new Map();
try {
  const { text, paths } = clusterFile(nodes.urls, cells);
  const cluster = join(folder, 'cluster.yaml');
  writeFileSync(cluster, text);
  const own = [path('packages/aisbf-check/bin/aisbf-check.js'), 'diagnose', '--cluster', cluster, '--check', 'consistency', '--json'];
  const peers = peersFor(folder, { urls: nodes.urls, paths, inFlight: PER_NODE * count }, TOKEN);
  const tools = values.specs
    ? { ...specCommands(folder, { urls: nodes.urls, paths, perNode: PER_NODE }), ...(peers.k6 && { k6: peers.k6 }) }
    : { 'aisbf-check': { words: [...own, '--record', join(folder, 'record.ndjson')] }, ...peers };
  // The tools take turns, so that a change in the load of the machine affects all of them.
  for (let run = 0; run < Number(values.runs); run += 1) {
    for (const [name, { words, ...command }] of Object.entries(tools)) {
      const options = { env: { BENCH_TOKEN: TOKEN }, limitMs: 300_000, output: join(folder, 'time'), cwd: folder, ...command };
      const sample = await measured(words, options);
      samples.set(name, [...(samples.get(name) ?? []), sample]);
      process.stderr.write(`${name}: ${sample.wall.toFixed(2)} s\n`);
    }
  }
} finally {
  await nodes.stop();
  rmSync(folder, { recursive: true, force: true });
}
const medians = [...samples].map(([name, runs]) => {
  const of = (key) => median(runs.map((one) => one[key]));
  return { name, wall: of('wall'), cpu: of('cpu'), megabytes: of('megabytes') };
});
const rows = medians.map(
  ({ name, wall, cpu, megabytes }) => `| ${name} | ${wall.toFixed(2)} s | ${cpu.toFixed(1)} s | ${Math.round(megabytes)} MB |`,
);
const size = `${count} nodes x ${cells} ${values.specs ? 'request specs' : 'reads'}, each answered after ${values.delay} ms`;
const caption = `${size}. Medians of ${values.runs} runs. ${cpus().length} CPUs (${cpus()[0].model.trim()}), Node ${process.versions.node}.`;
const table = [
  '| tool | whole process | CPU | memory |',
  '|---|---|---|---|',
  ...rows,
  ...(values.specs ? ['', ...aimLines(medians)] : []),
].join('\n');
process.stdout.write(`${caption}\n\n${table}\n`);
