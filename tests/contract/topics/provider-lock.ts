import { describe, expect, it } from 'vitest';
import { logInWith } from '../../../packages/lab/src/components/nodes/dashboard.js';
import { deleteProviderLocks } from '../../../packages/lab/src/components/nodes/provider-locks.js';
import { DASHBOARD_ACCOUNT } from '../../../packages/lab/src/generated-files/build-setup.js';
import type { NodeSetup } from '../../../packages/lab/src/generated-files/node-files.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { noteAndCompare } from '../support/note.js';
import { entry, FAILING, failWith, HEALTHY, type OwnMembers } from '../support/own-members.js';
import { type Subject, servedBy } from '../support/subject.js';

const KEYLESS = { api_key_required: false };
const KEYED = ['denies-401', 'denies-403', 'denies-stream', 'denies-alone', 'denies-directly', 'locked-for-good', 'gets-new-key'];

export const MEMBERS_THAT_DENY = {
  providers: { ...Object.fromEntries(KEYED.map((id) => [id, {}])), keyless: KEYLESS, 'keyless-stream': KEYLESS },
  rotations: { 'only-denied': [entry('denies-alone', 1)] },
} satisfies OwnMembers;

const withNewKey = (setup: NodeSetup): NodeSetup => {
  const provider = setup.providers['gets-new-key'];
  return provider === undefined
    ? setup
    : { ...setup, providers: { ...setup.providers, [provider.id]: { ...provider, api_key: 'sk-new' } } };
};

/** Tests the lock that a 401 or 403 causes from 0.100.0 on (docs/internals/aisbf E3). */
export function providerLockContract(subject: () => Subject): void {
  const statusOf = async (id: string, on = subject().first) => (await subject().chat({ model: `${id}/m`, on })).status;
  const health = async (on = subject().first) => (await subject().get('/health', 'ops', on)).json;

  /** Sends one chat that the provider denies. The provider is healthy again afterwards. */
  async function denyOnce(model: string, { status = 403, stream = false } = {}) {
    await failWith(subject(), status);
    const response = await subject().chat({ model, more: { stream } });
    await subject().lab.upstreams.revert();
    return response;
  }

  describe('the lock of a provider', () => {
    it.each([401, 403])('one %i through a rotation locks all its models for all users, on that node only', async (status) => {
      const { lab, second } = subject();
      const id = `denies-${status}`;
      expect(servedBy(await denyOnce(`rotation/${id}`, { status }))).toBe(HEALTHY);
      const calls = await lab.upstreams.count(FAILING);
      expect(servedBy(await subject().chat({ model: `rotation/${id}` }))).toBe(HEALTHY);
      const direct = await subject().chat({ model: `${id}/other`, as: 'admin' });
      expect(direct).toMatchObject({ status: 424, json: { error: { code: 'provider_credentials_invalid', provider: id } } });
      expect(await lab.upstreams.count(FAILING)).toBe(calls);
      const lock = { status: 'needs_reauth', since: expect.any(Number), upstream_status: status };
      expect(await health()).toMatchObject({ status: 'degraded', providers: { [id]: lock } });
      const listing = await subject().get('/api/v1/providers/health', 'ops');
      expect(listing.json).toMatchObject({ [id]: { status: 'needs_reauth' }, spare: { status: 'ok' } });
      expect([await statusOf(id, second), await health(second)]).toEqual([200, { status: 'ok' }]);
      noteAndCompare(subject(), direct.text);
    });

    it("so does a rotation's stream, whose status is not kept", async () => {
      expect((await denyOnce('rotation/denies-stream', { stream: true })).text).toContain(HEALTHY);
      expect(await statusOf('denies-stream')).toBe(424);
      expect(await health()).toMatchObject({ providers: { 'denies-stream': { upstream_status: null } } });
    });

    it('a rotation calls a locked member rate limited', async () => {
      await denyOnce('rotation/only-denied');
      const response = await subject().chat({ model: 'rotation/only-denied' });
      expect(response).toMatchObject({ status: 429, text: expect.stringContaining('denies-alone: Rate limited (failures: 0)') });
    });

    it('a direct chat locks only a provider that requires no key', async () => {
      expect([(await denyOnce('denies-directly/m')).status, await statusOf('denies-directly')]).toEqual([403, 200]);
      expect([(await denyOnce('keyless/m')).status, await statusOf('keyless')]).toEqual([424, 424]);
      const streamed = await denyOnce('keyless-stream/m', { stream: true });
      expect(streamed).toMatchObject({ status: 200, text: expect.stringMatching(/^data: \{"error": \{"type": "provider_auth_error"/) });
      expect(await statusOf('keyless-stream')).toBe(424);
    });

    it('a changed key ends it, and so does deleting its file, but neither manual-enable nor a restart', async () => {
      const { lab, first } = subject();
      for (const id of ['locked-for-good', 'gets-new-key']) await denyOnce(`rotation/${id}`);
      const cookie = await logInWith(first, DASHBOARD_ACCOUNT, lab.internals.secrets.dashboard);
      const enabled = await send(`${first.url}/dashboard/api/provider/locked-for-good/manual-enable`, { cookie, json: {} });
      expect([enabled.status, await statusOf('locked-for-good')]).toEqual([200, 424]);

      first.setup.put('new-key', withNewKey);
      await first.restart();
      first.setup.drop('new-key');
      expect([await statusOf('locked-for-good'), await statusOf('gets-new-key')]).toEqual([424, 200]);

      await first.stop();
      await deleteProviderLocks(first);
      await first.restart();
      expect([await health(), await statusOf('locked-for-good')]).toEqual([{ status: 'ok' }, 200]);
    });
  });
}
