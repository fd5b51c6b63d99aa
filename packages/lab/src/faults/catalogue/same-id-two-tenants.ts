import { randomUUID } from 'node:crypto';
import {
  allNodes,
  countProviderCalls,
  defineFault,
  expectedFinding,
  isApiUser,
  type Lab,
  type LabSpec,
  labGlobalToken,
  need,
  needs,
  rotationIdOf,
  rotationWorks,
  type SpecIdentity,
  type SpecRoute,
  send,
  summarizeReply,
  suspect,
  symptoms,
} from '../toolkit.js';

interface Tenants {
  /** The route that calls the global rotation. */
  readonly route: SpecRoute;
  /** The id that the global rotation and the user's rotation share. */
  readonly rotation: string;
  readonly user: SpecIdentity;
}

function findTenants(labSpec: LabSpec): Tenants | undefined {
  const working = labSpec.rotations.filter((rotation) => rotationWorks(labSpec, rotation)).map(({ id }) => id);
  const user = labSpec.identities.find((identity) => isApiUser(identity) && identity.own !== undefined && identity.harness !== true);
  for (const route of labSpec.routes) {
    const rotation = working.find((id) => id === rotationIdOf(route.model));
    if (rotation !== undefined && user !== undefined) return { route, rotation, user };
  }
  return undefined;
}

const twoTenants = need((labSpec) => findTenants(labSpec) !== undefined, {
  why: 'it needs a route to a rotation that works, and a user with a provider of their own',
  advice: 'add a route to a rotation and one to a user-provider',
});

function requireTenants(labSpec: LabSpec): Tenants {
  const tenants = findTenants(labSpec);
  if (tenants === undefined) throw new Error('Failed to find two tenants: the lab has no such route or user. Please report this.');
  return tenants;
}

const schemaOf = (lab: Lab): string => lab.spec.environments.production.schema;

async function countAllProviderCalls(lab: Lab): Promise<number> {
  const privateProviders = lab.spec.identities.map((identity) => identity.own).filter((provider) => provider !== undefined);
  const providers = [...lab.spec.providers, ...privateProviders];
  const counts = await Promise.all(providers.map(({ id }) => countProviderCalls(lab, id)));
  return counts.reduce((sum, count) => sum + count, 0);
}

/** A user's rotation has the same id as a global one, and AISBF's response cache does not separate tenants. */
export const sameIdTwoTenants = defineFault({
  id: 'same-id-two-tenants',
  title: "a user's rotation has the id of a global one, and gets its cached responses",
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.tokenLookups, needs.responseCache, twoTenants],
  nodesToRestart: allNodes,
  async injectBeforeNodesStart({ lab }) {
    const { rotation, user } = requireTenants(lab.spec);
    const member = { provider_id: user.own?.id, models: [{ name: user.own?.model, weight: 1 }] };
    const config = { model_name: rotation, providers: [member] };
    await lab.mysql.root(
      `INSERT INTO ${schemaOf(lab)}.user_rotations (user_id, rotation_id, config) SELECT id, ?, ? FROM ${schemaOf(lab)}.users WHERE username = ?`,
      [rotation, JSON.stringify(config), user.username ?? ''],
    );
  },
  async revert({ lab }) {
    await lab.mysql.root(`DELETE FROM ${schemaOf(lab)}.user_rotations WHERE rotation_id = ?`, [requireTenants(lab.spec).rotation]);
  },
  async proveActive({ lab }) {
    const { rotation, user } = requireTenants(lab.spec);
    const [node] = lab.nodes;
    const messages = [{ role: 'user', content: `lab ${randomUUID()}` }];
    await send(`${node?.url}/api/v1/chat/completions`, {
      token: labGlobalToken(lab),
      json: { model: `rotation/${rotation}`, messages },
    });
    const callsBefore = await countAllProviderCalls(lab);
    const response = await send(`${node?.url}/api/u/${user.username}/chat/completions`, {
      token: lab.token(user.id),
      json: { model: `user-rotation/${rotation}`, messages },
    });
    const providerCalls = (await countAllProviderCalls(lab)) - callsBefore;
    return {
      isActive: response.status === 200 && providerCalls === 0,
      observed: `for a prompt of the global rotation, ${user.id} gets ${summarizeReply(response)}; ${providerCalls} requests reached a provider`,
    };
  },
  expectedDiagnosis: (labSpec) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.route(labSpec, requireTenants(labSpec).route.id)],
    }),
});
