import { describe, expect, it, onTestFinished } from 'vitest';
import { listenOnLoopback } from '../../../packages/lab/src/components/net/http-server.js';
import { providerEndpoint } from '../../../packages/lab/src/faults/helpers/lab-access.js';
import { providerOf } from '../../../packages/lab/src/topology/spec.js';
import { CLOSED_URL } from '../../support/closed-url.js';
import { FAILING, type OwnMembers } from '../support/own-members.js';
import type { Subject } from '../support/subject.js';

export const MEMBERS_WITH_LISTINGS: OwnMembers['providers'] = {
  listed: {},
  'listed-keyless': { api_key_required: false },
  // With plain HTTP, a fake node would get the error page of the lab's proxy.
  'listed-refused': { endpoint: CLOSED_URL.replace('http:', 'https:') },
};

/** Tests how a provider's model listing fails from 0.100.0 on (docs/internals/aisbf E1, E3). */
export function providerListingContract(subject: () => Subject): void {
  const hostOfFailing = () => providerOf(subject().lab.spec, FAILING).host;

  async function list(id: string) {
    const count = () => subject().first.countInLog('PROVIDER FAILURE RECORDED');
    const before = await count();
    const response = await subject().get(`/api/${id}/models`, 'ops');
    return { ...response, failures: (await count()) - before };
  }

  /** The lab's providers always list their models, so another server takes that place. */
  async function failListingsWith(status: number): Promise<void> {
    const { lab, first } = subject();
    const { port, close } = await listenOnLoopback((_request, response) => response.writeHead(status).end('{}'));
    first.egress.setHost(hostOfFailing(), { host: '127.0.0.1', port });
    onTestFinished(() => {
      first.egress.setHost(hostOfFailing(), providerEndpoint(lab, FAILING));
      return close();
    });
  }

  describe("a provider's model listing", () => {
    it('gets 502 for a refused connection, and counts no failure', async () => {
      const detail = "Upstream provider 'listed-refused' error: All connection attempts failed";
      expect(await list('listed-refused')).toMatchObject({ status: 502, failures: 0, json: { detail } });
    });

    it("gets 500 without a text if the lab's proxy resets the connection", async () => {
      const wire = subject().first.egress.wire(hostOfFailing());
      await wire.refuse();
      onTestFinished(() => wire.revert());
      expect(await list('listed')).toMatchObject({ status: 500, failures: 0, json: { detail: '' } });
    });

    it('gets 502 for a server error', async () => {
      await failListingsWith(500);
      const detail = expect.stringMatching(/^Upstream provider 'listed' error: Server error '500 /);
      expect(await list('listed')).toMatchObject({ status: 502, failures: 0, json: { detail } });
    });

    it('locks only a provider that requires no key if it is denied', async () => {
      await failListingsWith(403);
      expect([(await list('listed')).status, (await list('listed-keyless')).status]).toEqual([403, 424]);
      const { json } = await subject().get('/api/v1/providers/health', 'ops');
      expect(json).toMatchObject({ listed: { status: 'ok' }, 'listed-keyless': { status: 'needs_reauth' } });
    });
  });
}
