import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { AS_ALICE, verify } from './support/command.js';
import { nodeKinds } from './support/kinds.js';

describe.each(nodeKinds)('aisbf-check contract verify on a %s node', (nodeKind) => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 2, engine: 'native', nodeKind });
    const [, second] = lab.nodes;
    second?.setup.put('open', (setup) => ({ ...setup, aisbf: { ...setup.aisbf, auth: { ...setup.aisbf.auth, enabled: false } } }));
    await second?.restart();
  });
  afterAll(() => lab?.stop());

  const tokens = () => ({ global: lab.token('ops'), user: lab.token('alice') });
  const url = (index: number): string => lab.nodes[index]?.url ?? '';

  it('writes no row and reaches no provider', async () => {
    const { schema } = lab.spec.environments.production;
    const state = async () => [
      await lab.mysql.root(`SELECT COUNT(*) AS n FROM ${schema}.token_usage`),
      await lab.mysql.root(`SELECT last_used FROM ${schema}.user_api_tokens ORDER BY id`),
      await Promise.all(lab.spec.providers.map(({ id }) => lab.upstreams.count(id))),
    ];
    const before = await state();
    await verify(tokens(), '--url', url(0), ...AS_ALICE);
    expect(await state()).toEqual(before);
  });

  it('exits 1 on a node with authentication disabled, and prints the actual response', async () => {
    const { stdout, exitCode } = await verify(tokens(), '--url', url(1), ...AS_ALICE);
    expect(stdout).toMatch(/✗ GET \/health without a token/);
    expect(stdout).toMatch(/here: {4}200 \{"status":"ok"\}/);
    expect(exitCode).toBe(1);
  });

  it('an unknown user token is one difference, and does not change the detected release', async () => {
    const { stdout, exitCode } = await verify({ ...tokens(), user: 'no-such-token' }, '--url', url(0), ...AS_ALICE);
    expect(stdout).toMatch(/ behaves like AISBF 0\.99\.87: /);
    expect(stdout).toContain('it treats the token of --user-token like a made-up one');
    expect(exitCode).toBe(1);
  });

  it("a username that does not match the token is a difference, shown with the node's error", async () => {
    const { stdout, exitCode } = await verify(tokens(), '--url', url(0), '--user-token', tokens().user, '--username', 'bob');
    expect(stdout).toMatch(/✗ a user's own path.*\n.*\n {4}here: {4}403 \{"error":"You can only access your own/);
    expect(exitCode).toBe(1);
  });

  it.each([
    ['that is unknown', (): string => 'no-such-token', 'it does not know the token'],
    ['that belongs to a user', (): string => tokens().user, "the token is a user's"],
  ] as const)('compares nothing with a global token %s, and says why', async (_whose, token, said) => {
    const ran = await verify({ ...tokens(), global: token() }, '--url', url(0), ...AS_ALICE);
    expect(ran).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining(said) });
  });

  it('reports that several nodes are behind a balancer if they differ, and lists no difference', async () => {
    const { stdout, exitCode } = await verify(tokens(), '--url', lab.balancer.url, ...AS_ALICE);
    expect(stdout).toMatch(/ behaves like AISBF 0\.99\.87: /);
    expect(stdout).toMatch(/\? \d+ not seen because its responses vary: several nodes are behind this address/);
    expect(stdout).not.toContain('✗');
    expect(exitCode).toBe(2);
  });

  it('distinguishes a balancer that drops the token from a node that rejects it', async () => {
    lab.balancer.upstreams.put('one', (upstreams) => upstreams.slice(0, 1));
    lab.balancer.dropRequestHeader('authorization');
    const ran = await verify(tokens(), '--url', lab.balancer.url);
    lab.balancer.dropRequestHeader('authorization', false);
    lab.balancer.upstreams.drop('one');
    expect(ran).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining('the token did not reach it') });
  });

  it('prints no secret', async () => {
    const { stdout, stderr } = await verify(tokens(), '--url', url(1), ...AS_ALICE);
    for (const secret of Object.values(tokens())) expect(stdout + stderr).not.toContain(secret);
  });
});
