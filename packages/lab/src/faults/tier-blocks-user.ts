import type { Lab } from '../lab.js';
import { send } from '../send.js';
import { identityOf } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { summarizeReply } from './observe/chat.js';

/** The id of the tier that AISBF gives to every new user. A node creates this tier at its first start. */
const FREE_TIER_ID = 1;

const usernameOf = (lab: Lab, identity: string): string => identityOf(lab.spec, identity).username ?? '';

function setTier(lab: Lab, identity: string, tier: number | null): Promise<unknown> {
  const { schema } = lab.spec.environments.production;
  return lab.mysql.root(`UPDATE ${schema}.users SET tier_id = ? WHERE username = ?`, [tier, usernameOf(lab, identity)]);
}

/**
 * Fault: a user has an account tier, as users do by default, and released AISBF then returns 500 for everything but listings. The lab sets
 * the tier in MySQL. The proof reads it back and shows that a request as that user gets 500.
 */
export const tierBlocksUser = defineFault({
  id: 'tier-blocks-user',
  title: "a user's tier makes the release fail at everything but listings",
  released: true,
  at: 'user',
  // Under the `playbook` contract (AISBF as documented) a tier blocks no user, so the fault has no target there.
  targets: ({ contract, identities }) =>
    contract === 'playbook' ? [] : identities.filter(({ kind }) => kind === 'user').map(({ id }) => id),
  async started({ lab, place: target }) {
    await setTier(lab, target, FREE_TIER_ID);
  },
  async undo({ lab, place: target }) {
    await setTier(lab, target, null);
  },
  async prove({ lab, place: target }) {
    const { schema } = lab.spec.environments.production;
    const username = usernameOf(lab, target);
    const [row] = await lab.mysql.root(
      `SELECT t.name FROM ${schema}.users u JOIN ${schema}.account_tiers t ON t.id = u.tier_id WHERE u.username = ?`,
      [username],
    );
    // The node checks the tier before the path, so a healthy node returns 404 here.
    const response = await send(`${lab.nodes[0]?.url}/api/u/${username}/nothing-of-that-name`, { token: lab.token(target) });
    return {
      inForce: row !== undefined && response.status === 500,
      seen: `MySQL gives ${target} ${row === undefined ? 'no tier' : `the tier ${String(row['name'])}`}; a path that does not exist gets ${summarizeReply(response)}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'credentials', suspect.identity(spec, target)),
});
