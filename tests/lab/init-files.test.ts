import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clusterText } from '../../packages/aisbf-check/src/cli/init/cluster-text.js';
import { answersFromEnv } from '../../packages/aisbf-check/src/cli/init/from-env.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { runAndReplay } from '../support/live-and-replay.js';
import { observedBriefly } from '../support/observed-briefly.js';
import { withFault } from '../support/with-fault.js';

type Responses = Readonly<Record<string, string>>;

/** The optional parts of a cluster file, as the environment variables from which `init` writes them. */
const PARTS = {
  token: (lab: Lab): Responses => ({ AISBF_CHECK_TOKEN: lab.env['AISBF_TOKEN_OPS'] ?? '' }),
  user: (lab: Lab): Responses => ({ AISBF_CHECK_USER: 'admin', AISBF_CHECK_USER_TOKEN: lab.env['AISBF_TOKEN_ADMIN'] ?? '' }),
  // The endpoint of a user's own provider is stored in the database.
  ownRoute: (lab: Lab): Responses => ({
    AISBF_CHECK_USER: 'alice',
    AISBF_CHECK_USER_TOKEN: lab.env['AISBF_TOKEN_ALICE'] ?? '',
    AISBF_CHECK_ROUTES: 'user-provider:alice-home',
  }),
  routes: (): Responses => ({ AISBF_CHECK_ROUTES: 'autoselect:chat-default,rotation:support-private-rotation' }),
  mysql: (lab: Lab): Responses => ({ AISBF_CHECK_MYSQL_URL: lab.env['AISBF_MYSQL_URL'] ?? '' }),
  redis: (lab: Lab): Responses => ({
    AISBF_CHECK_REDIS_URL: lab.env['AISBF_REDIS_URL'] ?? '',
    AISBF_CHECK_CACHE_PREFIX: 'aisbf:prod:',
    AISBF_CHECK_RESPONSE_PREFIX: 'aisbf:prod:response:',
  }),
  entry: (lab: Lab): Responses => ({ AISBF_CHECK_ENTRY: lab.balancer.url }),
  header: (lab: Lab): Responses => ({ AISBF_CHECK_ENTRY: lab.balancer.url, AISBF_CHECK_UPSTREAM_HEADER: 'x-aisbf-upstream' }),
};
type Part = keyof typeof PARTS;

const FILES: readonly (readonly Part[])[] = [
  [],
  ['token'],
  ['user'],
  ['token', 'user'],
  ['token', 'routes'],
  ['user', 'routes'],
  ['token', 'user', 'routes'],
  ['token', 'user', 'mysql'],
  ['token', 'user', 'routes', 'mysql'],
  ['token', 'user', 'redis'],
  ['token', 'user', 'routes', 'mysql', 'redis', 'entry'],
  ['token', 'user', 'routes', 'mysql', 'redis', 'header'],
  ['user', 'entry'],
  ['ownRoute'],
  ['ownRoute', 'redis'],
];

const named = FILES.map((parts) => [parts.join(', ') || 'nodes alone', parts] as const);

describe('a file that init writes', () => {
  let lab: Lab;
  let folder: string;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'native' });
    folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  });
  afterAll(async () => {
    await lab.stop();
    await rm(folder, { recursive: true, force: true });
  });

  async function diagnose(parts: readonly Part[], allow: readonly ('spends' | 'mutates')[], more: Responses = {}) {
    const nodes = lab.nodes.map(({ spec, url }) => `${spec.id}=${url}`).join(',');
    const responses: Responses = { AISBF_CHECK_NODES: nodes, ...Object.assign({}, ...parts.map((part) => PARTS[part](lab))), ...more };
    const file = join(folder, 'aisbf-check.yaml');
    const text = clusterText(answersFromEnv(responses), 'schema.json');
    // The file that declares everything is used unchanged.
    await writeFile(file, parts.includes('header') ? text : observedBriefly(text));
    const { document } = await runAndReplay({ cluster: file, env: responses, allow });
    return document;
  }

  it.each(named)('with %s: a healthy cluster exits 0 with any permissions', async (_name, parts) => {
    for (const allow of [[], ['spends', 'mutates']] as const) {
      const document = await diagnose(parts, allow);
      const wanted = parts.some((part) => part === 'user' || part === 'ownRoute') ? [] : ['coverage-too-small'];
      expect(document.findings.map(({ id }) => id)).toEqual(wanted);
      expect({ allow, inconclusive: document.inconclusive, exitCode: document.exitCode }).toEqual({ allow, inconclusive: [], exitCode: 0 });
      expect(document.verdict).toBe(wanted.length === 0 ? 'pass' : 'warn');
    }
  });

  it('gives no finding if the balancer uses its own names for the upstreams', async () => {
    lab.balancer.upstreams.put('opaque', (all) => all.map((one, index) => ({ ...one, name: `pod-${index}-x7f` })));
    try {
      const document = await diagnose(['token', 'user', 'header'], []);
      expect(document.findings).toEqual([]);
      expect(document.exitCode).toBe(0);
      expect(document.checks.find(({ id }) => id === 'balancer-parity')?.reason).toMatch(/pod-0-x7f.*add nodes: .*upstream/);
    } finally {
      lab.balancer.upstreams.drop('opaque');
    }
  });

  it('does not pass a node on SQLite: it warns without a user, and names the node with one', async () => {
    await withFault(lab, 'node-on-sqlite:aisbf-3', async () => {
      const without = await diagnose(['token'], []);
      expect(without).toMatchObject({ verdict: 'warn', exitCode: 0, findings: [{ id: 'coverage-too-small', severity: 'warning' }] });
      const withUser = await diagnose(['token', 'user'], []);
      expect(withUser.findings.map(({ culprits }) => culprits)).toEqual([[{ factor: 'node', level: 'aisbf-3' }]]);
      expect(withUser.exitCode).toBe(1);
    });
  });
});
