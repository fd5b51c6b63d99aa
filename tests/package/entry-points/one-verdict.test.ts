import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { copyInstalledPackages } from '../../support/tarballs.js';
import { ENTRY_POINTS, type Place, VITEST_FILES } from './entry-points.js';

const CONFIG = join(import.meta.dirname, '../../../examples/pull-request/aisbf');
const NODES = ['node-1', 'node-2', 'node-3'];
const CLUSTER = {
  nodes: NODES.map((id) => ({ id, url: `http://${id}.invalid` })),
  identities: [{ username: 'admin', token: `\${ADMIN_TOKEN}` }],
  specs: ['specs/', { name: 'inline', request: 'GET /' }],
  require: ['specs'],
  limits: { observeMs: 0 },
};
const FAULT = ['--fault', 'node-errors:node-2'];
const WAIVER = { finding: 'node-completions-fail', culprits: ['node-2'], reason: 'known', expires: '2999-01-01' };

const COLUMNS = [
  { column: 'a healthy cluster', fault: [], keys: {}, notPassedOn: [], exitCode: 0 },
  { column: 'a spec that fails on one node', fault: FAULT, keys: {}, notPassedOn: ['node-2'], exitCode: 1 },
  { column: 'a required spec that is not sent', fault: [], keys: { budget: { tokens: 1 } }, notPassedOn: NODES, exitCode: 2 },
  { column: 'a waived failure', fault: FAULT, keys: { waivers: [WAIVER] }, notPassedOn: ['node-2'], exitCode: 0 },
];

/** Every entry point meets every column directly. Inside each kind of lab it meets one. */
const IN_LAB: Readonly<Record<string, readonly string[]>> = {
  'a healthy cluster': ['gate', 'the plugin'],
  'a spec that fails on one node': ['gate --quick', 'clusterTests'],
  'a required spec that is not sent': ['nightly'],
  'a waived failure': ['merged shards'],
};
const rowsInLab = (column: string) => ENTRY_POINTS.filter(({ name }) => IN_LAB[column]?.includes(name));

let cwd: string;
const plainEnv = { PATH: process.env['PATH'], HOME: process.env['HOME'], NO_COLOR: '1' };
const writeCluster = (keys: object) => writeFile(join(cwd, 'aisbf-check.yaml'), stringify({ ...CLUSTER, ...keys }));

beforeAll(async () => {
  cwd = await realpath(await mkdtemp(join(tmpdir(), 'aisbf-check-verdict-')));
  await mkdir(join(cwd, 'specs'));
  const spec = '- { name: chat, as: admin, chat: { model: "rotation:support", prompt: Hello } }';
  for (const [name, text] of Object.entries({ ...VITEST_FILES, 'package.json': '{}', 'specs/bot.yaml': spec }))
    await writeFile(join(cwd, name), text);
  await copyInstalledPackages(cwd);
});
afterAll(() => rm(cwd, { recursive: true, force: true }));

/** The lab's command prints its environment and waits, so that all rows can share the lab. */
async function openLab(options: readonly string[]) {
  const command = [process.execPath, '-e', 'console.log(JSON.stringify(process.env)); process.stdin.resume()'];
  const words = ['lab', '--engine', 'native', '--cluster', 'aisbf-check.yaml', ...options, '--', ...command];
  const lab = execa('aisbf-check', words, { cwd, env: plainEnv, extendEnv: false, preferLocal: true });
  const [line] = await Promise.race([once(createInterface(lab.stdout), 'line'), lab.then(() => [])]);
  async function close(): Promise<void> {
    lab.stdin.end();
    await lab;
  }
  return { env: JSON.parse(line), close };
}

describe.for(COLUMNS)('$column', ({ column, fault, keys, notPassedOn, exitCode }) => {
  const tests = Object.fromEntries(
    NODES.flatMap((node) => [
      [`inline > on ${node}`, true],
      [`chat > on ${node}`, notPassedOn.every((id) => id !== node)],
    ]),
  );

  async function expectVerdict({ start, isVitest }: (typeof ENTRY_POINTS)[number], env: Place['env']): Promise<void> {
    const { output, ...seen } = await start({ cwd, env });
    expect(seen, output).toEqual({ exitCode: isVitest ? Math.min(exitCode, 1) : exitCode, tests });
    if ('waivers' in keys && !isVitest) expect(output.replace(/\s+/g, ' ')).toContain('5 of 6 passed, 1 waived');
  }

  // A lab on the team's own files differs only in how it starts, so the red column shows it: two of its nodes pass.
  describe.for(exitCode === 1 ? ['--cluster', '--config'] : ['--cluster'])('lab %s', (kind) => {
    let lab: Awaited<ReturnType<typeof openLab>>;
    beforeAll(async () => {
      await writeCluster(keys);
      lab = await openLab([...fault, ...(kind === '--config' ? [kind, CONFIG] : [])]);
      return lab.close;
    });

    test.for(rowsInLab(column))('$name inside it', (row) => expectVerdict(row, lab.env));

    if (kind === '--config') return;
    test.for(ENTRY_POINTS)('$name directly on its nodes', async (row) => {
      const { nodes } = parse(await readFile(lab.env.AISBF_CHECK_CLUSTER, 'utf8'));
      await writeCluster({ ...keys, nodes });
      await expectVerdict(row, { ...plainEnv, ADMIN_TOKEN: lab.env.AISBF_TOKEN_ADMIN });
    });
  });
});
