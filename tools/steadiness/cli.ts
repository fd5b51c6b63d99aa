import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { range } from 'es-toolkit';
import { execa } from 'execa';
import { z } from 'zod';
import { quantile } from '../../packages/aisbf-check/src/patterns/quantile.js';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { type Call, callsDuring, startBusyProcesses } from './load.js';
import { BUSY, SLOW, startCluster, teamClusterFile } from './slow-cluster.js';

const HELP = `Usage: npm run bench -- steadiness [options]

Runs gates in a row on healthy released nodes with slow models, beside an application.
Every second gate runs beside four busy processes. Exits 1 if a gate fails or has a finding.

  --gates N        the number of gates, up to 100 (default: 20)
  --quick          run gate --quick
  --busy           let the application's chats of 12 s block the nodes, start no busy processes,
                   and print simulated gates of the same cluster for comparison
  --checkout DIR   measure the gate of another built checkout
  --records DIR    keep the run records there
`;

const OPTIONS = {
  gates: { type: 'string', default: '20' },
  quick: { type: 'boolean' },
  busy: { type: 'boolean' },
  checkout: { type: 'string' },
  records: { type: 'string' },
  help: { type: 'boolean' },
} as const;

const IDLE_MS = 30_000;
const GATE_LIMIT_MS = 15 * 60_000;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

function summaryOf(calls: readonly Call[]): string {
  const durations = calls.map(({ durationMs }) => durationMs);
  const failed = calls.filter(({ succeeded }) => !succeeded);
  return `p95 ${seconds(quantile(durations, 0.95))}, ${failed.length} of ${calls.length} calls failed`;
}

export async function main(args: readonly string[], root: string): Promise<number> {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const gates = z.int().min(1).max(100).safeParse(Number(values.gates)).data;
  if (values.help || gates === undefined) {
    print(HELP);
    return values.help ? 0 : 64;
  }
  const scenario = values.busy ? BUSY : SLOW;
  await using lab = await startCluster(scenario);
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-steadiness-'));
  try {
    writeFileSync(join(folder, 'aisbf-check.yaml'), teamClusterFile(lab, scenario));
    const program = resolve(values.checkout ?? root, 'bin/aisbf-check.js');
    const command = [program, 'gate', '--allow', 'spends', '--json', ...(values.quick ? ['--quick'] : [])];
    print(`application without a gate: ${summaryOf(await callsDuring(lab, scenario.traffic, setTimeout(IDLE_MS)))}`);
    const calmCalls: Call[] = [];
    let cleanGates = 0;
    for (let number = 1; number <= gates; number += 1) {
      const isBusy = !values.busy && number % 2 === 0;
      using _busy = isBusy ? startBusyProcesses(GATE_LIMIT_MS) : undefined;
      const record = resolve(values.records ?? folder, `gate-${number}.ndjson`);
      const gate = setTimeout(scenario.leadMs).then(() =>
        execa(process.execPath, [...command, '--record', record], { cwd: folder, env: lab.env, reject: false, timeout: GATE_LIMIT_MS }),
      );
      const calls = await callsDuring(lab, scenario.traffic, gate);
      const { stdout, stderr, exitCode, durationMs } = await gate;
      if (stdout === '') throw new Error(`Failed to run gate ${number}: it printed no report. Please read its log:\n${stderr}`);
      const { findings, spent } = documentSchema.parse(JSON.parse(stdout));
      if (!isBusy) calmCalls.push(...calls);
      if (exitCode === 0 && findings.length === 0) cleanGates += 1;
      const machine = `${isBusy ? 'busy' : 'calm'}, load ${loadavg()[0]?.toFixed(1)}`;
      print(`gate ${number} (${machine}): exit ${exitCode}, ${spent.requests} requests in ${seconds(durationMs)}; ${summaryOf(calls)}`);
      for (const { severity, title } of findings) print(`  ${severity}: ${title}`);
    }
    print(`application during the calm gates: ${summaryOf(calmCalls)}`);
    print(`${cleanGates} of ${gates} gates exited 0 without a finding`);
    const simulation = [join(root, 'tools/sim/run.mjs'), '--busy', '--verbose', ...range(0, 10, 2).map(String)];
    if (values.busy) await execa(process.execPath, simulation, { stdio: 'inherit', reject: false });
    return cleanGates === gates ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
