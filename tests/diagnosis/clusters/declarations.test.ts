// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Allowance } from '../../../packages/aisbf-check/src/model/effect.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { observedBriefly } from '../../support/observed-briefly.js';

const OPS = '{ id: ops, kind: global, token: "${AISBF_TOKEN_OPS}" }';
const ALICE = '{ username: alice, token: "${AISBF_TOKEN_ALICE}" }';
const MYSQL = 'mysql: { url: "${AISBF_MYSQL_URL}" }';
const WRITABLE = 'mysql: { url: "${AISBF_MYSQL_URL}", writeUrl: "${AISBF_MYSQL_WRITE_URL}" }';
const ROWS = 'SELECT provider_id FROM user_providers p JOIN users u ON u.id = p.user_id WHERE u.username = ?';

/** Each row has what a cluster file lacks, its remaining lines, and the exit code with `spends` if a declared route cannot be called. */
const FILES: readonly (readonly [lacks: string, lines: (lab: Lab) => readonly string[], withSpends?: 1 | 2])[] = [
  ['a user, where rows may be written', () => [`identities: [${OPS}]`, WRITABLE]],
  ['an account that writes, and a direct route', () => [`identities: [${OPS}, ${ALICE}]`, MYSQL]],
  [
    'a role, for a direct route through the balancer',
    (lab) => [`identities: [${ALICE}]`, 'routes: ["alpha/chat-model"]', `entry: { url: "${lab.balancer.url}" }`],
    1,
  ],
  [
    'a role, for a route that streams',
    () => [`identities: [${OPS}, ${ALICE}]`, 'routes: [{ id: b, model: "beta/chat-model", expect: { streaming: true } }]'],
  ],
  [
    'a role, for one of two concurrent callers',
    () => [
      `identities: [${OPS}, ${ALICE}]`,
      'routes: [{ id: a, model: "alpha/chat-model", identities: [ops] }, { id: b, model: "beta/chat-model", identities: [alice] }]',
    ],
    1,
  ],
  [
    'the user of a route',
    () => [`identities: [${OPS}, ${ALICE}]`, 'routes: [{ id: a, model: "user-provider:alice-home", identities: [ops] }]'],
    2,
  ],
];

describe('a file that lacks', () => {
  let lab: Lab;
  let folder: string;
  beforeAll(async () => {
    lab = await startLab({ nodes: 2, engine: 'native' });
    folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  });
  afterAll(async () => {
    await lab.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it('the database of an item that is compared with rows: that item has no result', async () => {
    const file = join(folder, 'cluster.yaml');
    const item = `{ id: own, request: "GET /api/u/{username}/providers", as: alice, mayFreezeConfig: true, expect: rows, sql: "${ROWS}" }`;
    const nodes = JSON.stringify(lab.nodes.map(({ url }) => url));
    await writeFile(file, observedBriefly(`nodes: ${nodes}\nidentities: [${OPS}, ${ALICE}]\nconsistency: [${item}]`));
    const { document } = await runAndReplay({ cluster: file, env: lab.env, allow: [] });
    expect([document.exitCode, document.inconclusive.map(({ check }) => check)]).toEqual([2, ['consistency']]);
  });

  it.each(FILES.map(([lacks, lines, withSpends = 0]) => ({ lacks, lines, withSpends })))(
    '$lacks: a healthy cluster exits 0 unless a declared route cannot be called',
    async ({ lines, withSpends }) => {
      const file = join(folder, 'cluster.yaml');
      const nodes = lab.nodes.map(({ url }) => `"${url}"`).join(', ');
      await writeFile(file, observedBriefly([`nodes: [${nodes}]`, ...lines(lab)].join('\n')));
      const everything: readonly Allowance[] = ['spends', 'mutates'];
      for (const allow of [[], everything]) {
        const { document } = await runAndReplay({ cluster: file, env: lab.env, allow });
        const exitCode = allow.length === 0 ? 0 : withSpends;
        expect({ allow, exitCode: document.exitCode, open: document.inconclusive.map(({ check }) => check) }).toEqual({
          allow,
          exitCode,
          open: exitCode === 2 ? ['route-matrix'] : [],
        });
        if (exitCode === 1) expect(document.findings).toMatchObject([{ id: 'route-needs-admin' }]);
      }
    },
  );
});
