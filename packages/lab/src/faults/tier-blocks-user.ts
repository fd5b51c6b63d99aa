import type { Lab } from '../lab.js';
import { send } from '../send.js';
import { identityOf } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';
import { inShort } from './observe/chat.js';

/** The tier that a released node gives to every user it makes: its first start puts it into the table. */
const FREE_TIER = 1;

const usernameOf = (lab: Lab, identity: string): string => identityOf(lab.spec, identity).username ?? '';

function setTier(lab: Lab, identity: string, tier: number | null): Promise<unknown> {
  const { schema } = lab.spec.environments.production;
  return lab.mysql.root(`UPDATE ${schema}.users SET tier_id = ? WHERE username = ?`, [tier, usernameOf(lab, identity)]);
}

/** A user has a tier, as all have by default; the releases answer 500 to all but listings then. */
export const tierBlocksUser = defineFault({
  id: 'tier-blocks-user',
  title: "a user's tier makes the release fail at everything but listings",
  released: true,
  at: 'user',
  // As designed a tier limits nobody, so there is nothing to be brought about under the playbook.
  targets: ({ contract, identities }) =>
    contract === 'playbook' ? [] : identities.filter(({ kind }) => kind === 'user').map(({ id }) => id),
  async started({ lab, place: target }) {
    await setTier(lab, target, FREE_TIER);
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
    // A path that does not exist: answered 404 once the tier was looked at.
    const response = await send(`${lab.nodes[0]?.url}/api/u/${username}/nothing-of-that-name`, { token: lab.token(target) });
    return {
      inForce: row !== undefined && response.status === 500,
      seen: `MySQL gives ${target} ${row === undefined ? 'no tier' : `the tier ${String(row['name'])}`}; a path that does not exist gets ${inShort(response)}`,
    };
  },
  expect: (spec, target) => expected(symptoms.tokenHere, 'auth', 'credentials', suspect.identity(spec, target)),
});
