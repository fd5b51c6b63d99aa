// `npm run demo`: a cluster of three nodes on this machine, one of them sick; README's spec in Vitest; 0 when the culprit was named.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { main, setup } from './setup.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const tool = join(root, 'packages', 'aisbf-check', 'bin', 'aisbf-check.js');
const sick = 'node-3';
const project = join(root, 'fixtures', 'demo');
const record = join('reports', 'demo.ndjson');

const aisbfCheck = (args, stdio, cwd = root) => spawnSync(process.execPath, [tool, ...args], { cwd, encoding: 'utf8', stdio });

await main(() => {
  setup({ forTests: false });
  const fault = `node-on-sqlite:${sick}`;
  const spec = readFileSync(join(project, 'specs', 'support-bot.yaml'), 'utf8');
  process.stdout.write(`\nVitest runs this spec on three nodes, one of them with the wrong database.\n\n${spec}`);
  rmSync(join(root, record), { force: true });
  const inside = [process.execPath, join(root, 'node_modules', 'vitest', 'vitest.mjs'), 'run', '--reporter=tree', '--no-cache'];
  const words = ['lab', '--cluster', 'aisbf-check.yaml', '--engine', 'native', '--fault', fault, '--', ...inside];
  // The lab's log and Vitest's errors would not fit on the screen.
  const lab = aisbfCheck(words, ['ignore', 'inherit', 'pipe'], project);
  if (lab.status !== 1 || !existsSync(join(root, record))) {
    process.stderr.write(`${lab.stderr}Failed to demonstrate: the spec did not fail as it should. Please read the lines above.\n`);
    return 1;
  }
  const judged = aisbfCheck(['judge', record, '--json'], ['ignore', 'pipe', 'inherit']);
  const named = JSON.parse(judged.stdout).findings.flatMap((finding) => finding.culprits.map((culprit) => culprit.level));
  if (named.length !== 1 || named[0] !== sick) {
    process.stderr.write(
      `Failed to demonstrate: the diagnosis named ${named.join(', ') || 'none'}, not ${sick}. Please read the lines above.\n`,
    );
    return 1;
  }
  aisbfCheck(['judge', record, '-o', 'short'], 'inherit');
  return 0;
});
