// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files

// Follows docs/reproduce.md for each of the four symptoms: the ticket's curl command fails, and so does its spec.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { aWorkspace } from '../cli/command-line.js';
import { inWorkspace } from './in-workspace.js';

const guide = await readFile(join(import.meta.dirname, '../../docs/reproduce.md'), 'utf8');
const shown = (pattern: string) => new RegExp(pattern, 'ms').exec(guide)?.[1] ?? expect.unreachable(`The guide lacks ${pattern}`);
const RECORD = shown('^ {4}aisbf-check (diagnose .*?)$').split(' ');
const REDIS = 'redis: { url: "${AISBF_REDIS_URL}", cachePrefix: "aisbf:prod:", responsePrefix: "aisbf:prod:response:" }';
const RIGHT_ANSWER = [{ text: 'Within 30 days.' }];

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ nodes: 3, engine: 'native', nodeKind: process.env['AISBF_CHECK_KIND'] === 'real' ? 'real' : 'fake' });
});
afterEach(() => lab.reset());
afterAll(() => lab?.stop());

/** Makes the guide's project for a ticket with this path and token. */
async function projectOf(path: string, as: string, moreKeys = '') {
  await lab.upstreams.script(RIGHT_ANSWER);
  const project = await aWorkspace(inWorkspace);
  const ticket = shown('^```bash\n(.*?)^```')
    .replace('https://ai.example.com/api/v1', `$URL${path}`)
    .replace('rotation/support', 'rotation/support-private-rotation');
  const identity = (name: string) => `token: "\${AISBF_TOKEN_${name.toUpperCase()}}"`;
  await project.write('specs/ticket.curl', ticket);
  await project.write('specs/returns.yaml', shown('^```yaml\n(.*?)^```').replace('as: ops', `as: ${as}`));
  await project.write(
    'aisbf-check.yaml',
    `nodes: ${JSON.stringify(lab.nodes.map(({ spec, url }) => ({ id: spec.id, url })))}
identities: [{ id: ops, kind: global, ${identity('ops')} }, { username: admin, ${identity('admin')} }]
specs: [specs/]
${moreKeys}`,
  );
  const env = (node: string) => ({ URL: lab.node(node).url, USER: as, TOKEN: lab.env[`AISBF_TOKEN_${as.toUpperCase()}`] ?? '' });
  return Object.assign(project, {
    curl: async (node = 'aisbf-2') => (await execa('sh', ['-c', ticket], { env: env(node) })).stdout,
    record: () => project.runWith(lab.env, ...RECORD),
  });
}

test.each([
  ['every other request fails', 'node-lacks-rotation', '/api/v1', 'ops'],
  ['a dashboard change is not visible', 'node-on-sqlite', '/api/u/$USER', 'admin'],
] as const)('%s: red on the broken node, and green after the repair', async (_, faultId, path, as) => {
  await using project = await projectOf(path, as);
  const fault = await lab.inject(faultId, { on: 'aisbf-2' });
  expect(await project.curl()).not.toContain('30 days');
  expect(await project.record()).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/^ERROR .*aisbf-2/) });

  await fault.revert();
  expect(await project.record()).toMatchObject({ exitCode: 0 });
  expect(await project.curl()).toContain('30 days');
});

test('a token works on one endpoint only: red on the path of the ticket, also in a lab, and green on the right one', async () => {
  await using wrong = await projectOf('/api/v1', 'admin');
  expect(await wrong.curl()).not.toContain('30 days');
  expect(await wrong.record()).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('403') });
  expect(await wrong.run('reproduce', 'bug.ndjson')).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^REPRODUCED/) });

  await using right = await projectOf('/api/u/admin', 'admin');
  expect(await right.record()).toMatchObject({ exitCode: 0 });
});

test('the cache returns an old answer: red with redis, not tested without it, and green after the cache is cleared', async () => {
  await using project = await projectOf('/api/v1', 'ops', REDIS);
  await using withoutRedis = await projectOf('/api/v1', 'ops');
  await lab.upstreams.script([{ text: 'Within 14 days.' }]);
  const { created } = JSON.parse(await project.curl());
  await lab.upstreams.script(RIGHT_ANSWER);
  expect(await project.curl()).toContain('14 days');
  await expect.poll(() => Date.now() / 1000).toBeGreaterThan(created + 5);

  expect(await project.record()).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/^ERROR +The cache returns an old response/) });
  const { exitCode, stdout } = await withoutRedis.record();
  expect(exitCode).toBe(0);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/Not tested: [^.]*\bcache\b/);

  await lab.redis.command('FLUSHALL');
  const cleared = await project.record();
  expect(cleared.exitCode).toBe(0);
  expect(cleared.stdout.replace(/\s+/g, ' ')).not.toContain('cached responses to');
});

test('reproduce points from the ticket itself to the guide', async () => {
  await using project = await projectOf('/api/v1', 'ops');
  const { exitCode, stderr } = await project.run('reproduce', 'specs/ticket.curl');
  expect(exitCode).toBe(64);
  expect(stderr).toContain('aisbf-check explain reproduce');
});
