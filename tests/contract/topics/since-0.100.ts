import { describe, expect, it } from 'vitest';
import { send } from '../../../packages/lab/src/support/send.js';
import { useOwnMembers } from '../support/own-members.js';
import type { Subject } from '../support/subject.js';
import { MEMBERS_WITH_ERRORS, providerErrorsContract } from './provider-errors.js';
import { MEMBERS_WITH_LISTINGS, providerListingContract } from './provider-listing.js';
import { MEMBERS_THAT_DENY, providerLockContract } from './provider-lock.js';
import { MEMBERS_WITH_SWITCHES, switchesContract } from './switches.js';

/** Tests what release 0.100.0 has added. The topics share their members, so that the nodes restart only once for them. */
export function since0100Contract(subject: () => Subject): void {
  describe('from 0.100.0 on', () => {
    useOwnMembers(subject, {
      providers: { ...MEMBERS_WITH_ERRORS, ...MEMBERS_THAT_DENY.providers, ...MEMBERS_WITH_SWITCHES.providers },
      alone: MEMBERS_WITH_LISTINGS,
      rotations: { ...MEMBERS_THAT_DENY.rotations, ...MEMBERS_WITH_SWITCHES.rotations },
    });
    providerErrorsContract(subject);
    switchesContract(subject);
    providerListingContract(subject);
    providerLockContract(subject);

    it('the login page shows the release without a token', async () => {
      const { lab, first } = subject();
      expect(await send(`${first.url}/dashboard/login`)).toMatchObject({
        status: 200,
        text: expect.stringContaining(`>v${lab.spec.release}</span>`),
      });
    });
  });
}
