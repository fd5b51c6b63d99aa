import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { median } from 'es-toolkit';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { FaultId } from '../../packages/lab/src/faults/fault-id.js';

const ROUTES = ['autoselect:chat-default', 'rotation:support-private-rotation', 'autoselect:coding-default'];
const TOOL = 'packages/aisbf-check/bin/aisbf-check.js';

/** The playbook's steps. Each prompt is new, as those of a gate are, so that no cache responds. */
const CURL_LOOP = `set -e
for node in $NODES; do
  curl -fsS -o /dev/null -H "Authorization: Bearer $GLOBAL_TOKEN" "$node/health"
  curl -fsS -o /dev/null -H "Authorization: Bearer $TOKEN" "$node/api/u/admin/models"
  for route in ${ROUTES.map((route) => route.replace(':', '/')).join(' ')}; do
    curl -fsS -o /dev/null -H "Authorization: Bearer $TOKEN" -H 'Content-Type: application/json' "$node/api/u/admin/chat/completions" \\
      -d '{"model": "'$route'", "messages": [{"role": "user", "content": "ping '"$$ $node $route"'"}]}'
  done
done`;

type Timed = readonly [name: string, command: () => Promise<{ durationMs: number; stdout: string; exitCode?: number | undefined }>];

async function timeInTurns(commands: readonly Timed[], runs: number): Promise<void> {
  const seconds = new Map<string, number[]>();
  for (let run = 0; run < runs; run += 1) {
    for (const [name, command] of commands) {
      const { durationMs, stdout, exitCode } = await command();
      seconds.set(name, [...(seconds.get(name) ?? []), durationMs / 1000]);
      process.stderr.write(
        `${name}: ${Math.round(durationMs)} ms, exit code ${exitCode} ${/\d+ requests, .* s/.exec(stdout)?.[0] ?? ''}\n`,
      );
      if (exitCode !== (name.startsWith('red') ? 1 : 0))
        throw new Error(`Failed to time ${name}: it ended with exit code ${exitCode}. Please read its report:\n${stdout}`);
    }
  }
  for (const [name, times] of seconds) process.stdout.write(`${name}: median ${median(times).toFixed(1)} s\n`);
}

/** Times the curl loop and the gates in turns, on one healthy lab with the playbook's three routes. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const { runs, fake, before, fault } = new Command('npm run bench -- quick-gate')
    .option('--runs <n>', 'runs of each command', Number, 3)
    .option('--fake', 'fake nodes instead of released ones')
    .option('--before <checkout>', 'also time the gates of this built checkout')
    .option('--fault <id>', 'afterwards, time the gates with this fault in force')
    .parse(args, { from: 'user' })
    .opts<{ runs: number; fake?: true; before?: string; fault?: FaultId }>();
  await using lab = await startLab({ engine: 'native', nodeKind: fake ? 'fake' : 'real' });
  const env = { ...lab.env, NODES: lab.nodes.map(({ url }) => url).join(' '), TOKEN: lab.token('admin'), GLOBAL_TOKEN: lab.token('ops') };
  const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-bench-'));
  const gate = (checkout: string, ...options: string[]) =>
    execa(process.execPath, [resolve(checkout, TOOL), 'gate', ...options], { cwd, env, reject: false });
  const commands = Object.entries({
    'curl loop': () => execa('sh', ['-c', CURL_LOOP], { cwd, env }),
    'gate --quick': () => gate(root, '--quick'),
    gate: () => gate(root),
    ...(before !== undefined && { 'gate --quick before': () => gate(before, '--quick'), 'gate before': () => gate(before) }),
  });
  try {
    const routes = ROUTES.map((model) => ({ id: model.split(':')[1], model, identities: ['admin'] }));
    writeFileSync(join(cwd, 'aisbf-check.yaml'), stringify({ ...parse(lab.clusterFile), routes, allow: ['spends'] }), { mode: 0o600 });
    // The first chats of a node are slow.
    await execa('sh', ['-c', CURL_LOOP], { cwd, env });
    await timeInTurns(commands, runs);
    if (fault !== undefined) {
      await lab.inject(fault);
      const redGates = commands.filter(([name]) => name.startsWith('gate')).map(([name, command]) => [`red ${name}`, command] as const);
      await timeInTurns(redGates, runs);
    }
    return 0;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
