import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { median } from 'es-toolkit';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import { startLab } from '../../packages/lab/src/start-lab.js';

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

/** Times the curl loop and the gates in turns, on one healthy lab with the playbook's three routes. */
export async function main(args: readonly string[], root: string): Promise<number> {
  const { runs, fake, before } = new Command('npm run bench -- quick-gate')
    .option('--runs <n>', 'runs of each command', Number, 3)
    .option('--fake', 'fake nodes instead of released ones')
    .option('--before <checkout>', 'also time the full gate of this built checkout')
    .parse(args, { from: 'user' })
    .opts<{ runs: number; fake?: true; before?: string }>();
  await using lab = await startLab({ engine: 'native', nodeKind: fake ? 'fake' : 'real' });
  const env = { ...lab.env, NODES: lab.nodes.map(({ url }) => url).join(' '), TOKEN: lab.token('admin'), GLOBAL_TOKEN: lab.token('ops') };
  const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-bench-'));
  const gate = (checkout: string, ...options: string[]) =>
    execa(process.execPath, [resolve(checkout, TOOL), 'gate', ...options], { cwd, env });
  const commands = Object.entries({
    'curl loop': () => execa('sh', ['-c', CURL_LOOP], { cwd, env }),
    'gate --quick': () => gate(root, '--quick'),
    gate: () => gate(root),
    ...(before !== undefined && { 'gate before': () => gate(before) }),
  });
  try {
    const routes = ROUTES.map((model) => ({ id: model.split(':')[1], model, identities: ['admin'] }));
    writeFileSync(join(cwd, 'aisbf-check.yaml'), stringify({ ...parse(lab.clusterFile), routes, allow: ['spends'] }), { mode: 0o600 });
    // The first chats of a node are slow.
    await execa('sh', ['-c', CURL_LOOP], { cwd, env });
    const seconds = new Map<string, number[]>();
    for (let run = 0; run < runs; run += 1) {
      for (const [name, command] of commands) {
        const { durationMs, stdout } = await command();
        seconds.set(name, [...(seconds.get(name) ?? []), durationMs / 1000]);
        process.stderr.write(`${name}: ${Math.round(durationMs)} ms ${/\d+ requests, .* s/.exec(stdout)?.[0] ?? ''}\n`);
      }
    }
    for (const [name, times] of seconds) process.stdout.write(`${name}: median ${median(times).toFixed(1)} s\n`);
    return 0;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
