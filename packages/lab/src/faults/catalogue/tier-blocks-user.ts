import {
  defineFault,
  expectedFinding,
  hasQuirk,
  identityOf,
  type Lab,
  need,
  needs,
  send,
  summarizeReply,
  suspect,
  symptoms,
} from '../toolkit.js';

/** The id of the tier that AISBF gives to every new user. A node creates this tier at its first start. */
const FREE_TIER_ID = 1;

const usernameOf = (lab: Lab, identity: string): string => identityOf(lab.spec, identity).username ?? '';

function setTier(lab: Lab, identity: string, tier: number | null): Promise<unknown> {
  const { schema } = lab.spec.environments.production;
  return lab.mysql.root(`UPDATE ${schema}.users SET tier_id = ? WHERE username = ?`, [tier, usernameOf(lab, identity)]);
}

const tiersFail = need((labSpec) => hasQuirk(labSpec, 'tier-fails'), {
  why: "a user's tier does not make this release fail",
  advice: 'use another release',
});

/**
 * A user has an account tier, which is the default. Released AISBF then returns 500 to that user, except for listings such as the list of
 * models.
 */
export const tierBlocksUser = defineFault({
  id: 'tier-blocks-user',
  title: "a user's tier makes the release fail at everything but listings",
  worksOnRealNodes: true,
  targetKind: 'user',
  requires: [needs.releasedBehaviour, tiersFail, needs.apiUserAsTarget],
  async injectAfterNodesStart({ lab, target }) {
    await setTier(lab, target, FREE_TIER_ID);
  },
  async revert({ lab, target }) {
    await setTier(lab, target, null);
  },
  async proveActive({ lab, target }) {
    const { schema } = lab.spec.environments.production;
    const username = usernameOf(lab, target);
    const [tierRow] = await lab.mysql.root(
      `SELECT t.name FROM ${schema}.users u JOIN ${schema}.account_tiers t ON t.id = u.tier_id WHERE u.username = ?`,
      [username],
    );
    // The node checks the tier before the path, so a healthy node returns 404 here.
    const response = await send(`${lab.nodes[0]?.url}/api/u/${username}/nothing-of-that-name`, { token: lab.token(target) });
    return {
      isActive: tierRow !== undefined && response.status === 500,
      observed: `MySQL gives ${target} ${tierRow === undefined ? 'no tier' : `the tier ${String(tierRow['name'])}`}; a path that does not exist gets ${summarizeReply(response)}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'credentials',
      suspects: [suspect.identity(labSpec, target)],
    }),
});
