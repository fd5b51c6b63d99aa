// The whole contract suite runs at night. These topics run in every CI run, because the checker's tests rely on them.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_RELEASE } from '../../packages/fake-aisbf/src/releases.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { FAILING, failWith, HEALTHY, useOwnMembers } from './support/own-members.js';
import { Subject, servedBy } from './support/subject.js';
import { since0100Contract } from './topics/since-0.100.js';
import { MEMBERS_WITH_SWITCHES } from './topics/switches.js';

function useFakeNodes(release: string, nodes: number): () => Subject {
  let subject: Subject;
  beforeAll(async () => {
    subject = new Subject(await startLab({ nodes, engine: 'native', release }), { release, repaired: false });
  });
  afterAll(() => subject?.lab.stop());
  return () => subject;
}

describe('kept by fake-0.100.0', () => {
  const subject = useFakeNodes('0.100.0', 2);
  since0100Contract(subject);

  it('a reset of the lab ends a lock, also one that a script has caused', async () => {
    const { lab } = subject();
    await lab.reset();
    await lab.upstreams.script([{ when: { contains: 'forbidden' }, status: 403 }]);
    await subject().chat({ model: 'rotation/coding-quick', prompt: 'forbidden' });
    await lab.upstreams.script([]);
    expect((await subject().chat({ model: 'beta/chat-model' })).status).toBe(424);
    await lab.reset();
    expect((await subject().chat({ model: 'beta/chat-model' })).status).toBe(200);
    expect((await subject().get('/health', 'ops')).json).toEqual({ status: 'ok' });
  });

  it('the fault of a revoked key takes effect, and leaves no lock once it is reverted', async () => {
    const { lab } = subject();
    await lab.inject('node-old-provider-key', { on: 'aisbf-1/alpha' });
    expect((await subject().chat({ model: 'alpha/chat-model' })).status).toBe(424);
    await lab.revert();
    expect((await subject().get('/health', 'ops')).json).toEqual({ status: 'ok' });
  });

  it('the fault of a lock leaves the provider working on the other node, and leaves no trace once it is reverted', async () => {
    const { lab, second } = subject();
    const rotations = (await subject().get('/api/rotations', 'ops')).json;
    await lab.inject('node-locked-provider', { on: 'aisbf-1/beta' });
    const statusOn = async (on = subject().first) => (await subject().chat({ model: 'beta/chat-model', on })).status;
    expect([await statusOn(), await statusOn(second)]).toEqual([424, 200]);
    expect((await subject().get('/api/rotations', 'ops')).json).toEqual(rotations);
    await lab.revert();
    expect([await statusOn(), (await subject().get('/health', 'ops')).json]).toEqual([200, { status: 'ok' }]);
  });

  it('the fault of a provider that is disabled by hand is refused', async () => {
    await expect(subject().lab.inject('node-ignores-disabled-provider')).rejects.toThrow('disables a provider only in a rotation');
  });

  it("a reset renews a provider's limit", async () => {
    const { lab, first } = subject();
    first.setup.put('limit', ({ providers, ...setup }) => ({
      ...setup,
      providers: Object.fromEntries(Object.entries(providers).map(([id, one]) => [id, { ...one, client_rate_limit_rph: 1 }])),
    }));
    await first.restart();
    const status = async () => (await subject().chat({ model: 'beta/chat-model' })).status;
    expect([await status(), await status()]).toEqual([200, 429]);
    await lab.reset();
    expect(await status()).toBe(200);
  });
});

describe('fake nodes of the default release', () => {
  const subject = useFakeNodes(DEFAULT_RELEASE, 1);
  const serverOf = async (model: string) => servedBy(await subject().chat({ model }));

  describe('with the same files', () => {
    useOwnMembers(subject, MEMBERS_WITH_SWITCHES);

    it('ignore both switches and the limits', async () => {
      expect([await serverOf('rotation/first-off'), await serverOf('rotation/heavy-last-resort')]).toEqual([FAILING, HEALTHY]);
      expect([await serverOf('capped-hourly/m'), await serverOf('capped-hourly/m')]).toEqual([FAILING, FAILING]);
    });

    it('fail a whole rotation because of a member that cannot be built', async () => {
      expect(await serverOf('rotation/unbuilt')).toBe('500 Internal Server Error');
    });

    it('return 500 for a denial, fail over after one, and lock nothing', async () => {
      await failWith(subject(), 403);
      expect([(await subject().chat({ model: 'busy/m' })).status, await serverOf('rotation/fails')]).toEqual([500, HEALTHY]);
      await subject().lab.upstreams.revert();
      expect([await serverOf('rotation/fails'), (await subject().get('/health', 'ops')).json]).toEqual([FAILING, { status: 'ok' }]);
    });
  });
});
