import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

function setScope(lab: Lab, identity: string, scope: string): Promise<unknown> {
  const { schema } = lab.spec.environments.production;
  return lab.mysql.root(`UPDATE ${schema}.user_api_tokens SET scope = ? WHERE token = ?`, [scope, lab.token(identity)]);
}

/** Fault: a user's token is valid only for MCP, but is used on the API. The lab changes its scope in MySQL, and the proof reads it back. */
export const tokenScopeMcp = defineFault({
  id: 'token-scope-mcp',
  title: "a user's token has the scope mcp and is used on the API",
  released: true,
  at: 'user',
  async started({ lab, place: target }) {
    await setScope(lab, target, 'mcp');
  },
  async undo({ lab, place: target }) {
    await setScope(lab, target, 'both');
  },
  async prove({ lab, place: target }) {
    const { schema } = lab.spec.environments.production;
    const [row] = await lab.mysql.root(`SELECT scope FROM ${schema}.user_api_tokens WHERE token = ?`, [lab.token(target)]);
    const scope = String(row?.['scope']);
    return { inForce: scope === 'mcp', seen: `MySQL holds the token of ${target} with the scope ${scope}` };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'credentials', suspect.identity(spec, target)),
});
