import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { range } from 'es-toolkit';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { z } from 'zod';
import { startFakeAisbf } from '../../packages/fake-aisbf/src/standalone/start-fake-aisbf.js';

const TOOL = 'packages/aisbf-check/bin/aisbf-check.js';
const GATE = ['gate', '--check', 'specs,same-inventory', '--allow', 'spends', '--timeout', '30m', '--report', 'html=report.html'];

/** The gate loads this first, so that its usage is counted without that of the lab. */
const WRITE_USAGE = `process.on('exit', () => require('node:fs').writeFileSync('usage.json', JSON.stringify(process.resourceUsage())));`;
const usageSchema = z.object({ userCPUTime: z.number(), systemCPUTime: z.number(), maxRSS: z.number() });

/** A process inherits the peak memory of its parent, and a shell's is small. */
const IN_CHILD_OF_SHELL = ['-c', '"$@"; exit $?', 'sh'];

/** In the red run, every spec fails on every node. */
const RUNS = [
  { name: 'green', exitCode: 0, expect: { status: 200 } },
  { name: 'red', exitCode: 1, expect: { content: { contains: 'a sentence that no provider says' } } },
];

const chatSpecs = (count: number, expect: object): readonly object[] =>
  range(count).map((order) => ({
    name: `the bot finds order ${order}`,
    as: 'ops',
    chat: { model: 'rotation/chat', prompt: `Where is order ${order}?` },
    expect,
  }));

function readUsage(folder: string): string {
  const { userCPUTime, systemCPUTime, maxRSS } = usageSchema.parse(JSON.parse(readFileSync(join(folder, 'usage.json'), 'utf8')));
  return `${((userCPUTime + systemCPUTime) / 1e6).toFixed(1)} s of CPU time, ${Math.round(maxRSS / 1024)} MB`;
}

/** Measures CPU time and peak memory of a green and a red gate with many chat specs. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const options = new Command('npm run bench -- many-specs')
    .option('--specs <n>', 'chat specs', Number, 400)
    .option('--nodes <n>', 'fake nodes', Number, 30)
    .option('--checkout <folder>', 'the built checkout whose gate is measured', root)
    .option('--profile <folder>', 'write a CPU profile and the record of each run there')
    .parse(args, { from: 'user' })
    .opts<{ specs: number; nodes: number; checkout: string; profile?: string }>();
  // A lab with its stores and proxies would use five times the CPU time of the gate.
  const fakes = await Promise.all(range(options.nodes).map(() => startFakeAisbf()));
  const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-bench-'));
  try {
    const nodes = fakes.map(({ url }, index) => ({ id: `aisbf-${index + 1}`, url }));
    const identities = [{ id: 'ops', kind: 'global', token: { file: 'token' } }];
    writeFileSync(join(cwd, 'token'), fakes[0]?.globalToken ?? '', { mode: 0o600 });
    writeFileSync(join(cwd, 'aisbf-check.yaml'), stringify({ nodes, identities, specs: ['specs.yaml'], require: ['specs'] }));
    writeFileSync(join(cwd, 'usage.cjs'), WRITE_USAGE);
    for (const { name, exitCode, expect } of RUNS) {
      writeFileSync(join(cwd, 'specs.yaml'), stringify(chatSpecs(options.specs, expect), { aliasDuplicateObjects: false }));
      const output = resolve(options.profile ?? cwd);
      const profiling =
        options.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${output}`, `--cpu-prof-name=${name}.cpuprofile`];
      const command = [resolve(options.checkout, TOOL), ...GATE, '--record', join(output, `${name}.ndjson`)];
      const gate = await execa('sh', [...IN_CHILD_OF_SHELL, process.execPath, '--require=./usage.cjs', ...profiling, ...command], {
        cwd,
        reject: false,
        all: true,
      });
      if (gate.exitCode !== exitCode)
        throw new Error(
          `Failed to measure the ${name} gate: it ended with exit code ${gate.exitCode}. Please read its report:\n${gate.all}`,
        );
      process.stdout.write(`${name}: ${readUsage(cwd)}\n`);
    }
    return 0;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
    await Promise.all(fakes.map((fake) => fake.stop()));
  }
}
