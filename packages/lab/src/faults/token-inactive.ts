import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

function setActive(lab: Lab, identity: string, active: 0 | 1): Promise<unknown> {
  const { schema } = lab.spec.environments.production;
  return lab.mysql.root(`UPDATE ${schema}.user_api_tokens SET is_active = ? WHERE token = ?`, [active, lab.token(identity)]);
}

/**
 * Fault: a user's token was revoked, but applications and the cluster file still use it. The lab clears `is_active` in MySQL, and the
 * proof reads it back.
 */
export const tokenInactive = defineFault({
  id: 'token-inactive',
  title: "a user's token was revoked and is still in use",
  released: true,
  at: 'user',
  async started({ lab, place: target }) {
    await setActive(lab, target, 0);
  },
  async undo({ lab, place: target }) {
    await setActive(lab, target, 1);
  },
  async prove({ lab, place: target }) {
    const { schema } = lab.spec.environments.production;
    const token = lab.token(target);
    const [row] = await lab.mysql.root(`SELECT is_active FROM ${schema}.user_api_tokens WHERE token = ?`, [token]);
    const active = Number(row?.['is_active']);
    return { inForce: active === 0, seen: `MySQL holds the token of ${target} with is_active ${active}` };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'credentials', suspect.identity(spec, target)),
});
