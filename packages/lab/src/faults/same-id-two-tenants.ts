import { randomUUID } from 'node:crypto';
import type { Lab } from '../lab.js';
import { send } from '../send.js';
import type { LabSpec, SpecIdentity, SpecRoute } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { summarizeReply } from './observe/chat.js';

interface Tenants {
  readonly route: SpecRoute;
  /** The id that the global rotation and the user's rotation share. */
  readonly rotation: string;
  readonly user: SpecIdentity;
}

/** Returns the first route over a rotation and the first user who owns a provider, or undefined if the lab lacks either. */
function findTenants(spec: LabSpec): Tenants | undefined {
  const route = spec.routes.find(({ model }) => model.startsWith('rotation:'));
  const user = spec.identities.find(({ own, harness }) => own !== undefined && harness !== true);
  return route === undefined || user === undefined ? undefined : { route, rotation: route.model.slice('rotation:'.length), user };
}

function requireTenants(spec: LabSpec): Tenants {
  const tenants = findTenants(spec);
  if (tenants === undefined) throw new Error('Failed to find two tenants: the lab has no such route or user. Please report this.');
  return tenants;
}

const schemaOf = (lab: Lab): string => lab.spec.environments.production.schema;

async function countAllProviderCalls(lab: Lab): Promise<number> {
  const names = [...lab.spec.providers.map(({ id }) => id), ...lab.spec.identities.flatMap(({ own }) => own?.id ?? [])];
  const counts = await Promise.all(names.map((name) => lab.upstreams.count(name)));
  return counts.reduce((sum, count) => sum + count, 0);
}

/**
 * Fault: a user's rotation has the same id as a global one, and AISBF's response cache does not separate tenants. The lab inserts that
 * rotation into MySQL. The proof sends one prompt to both rotations and shows that the second chat succeeds without calling any provider.
 */
export const sameIdTwoTenants = defineFault({
  id: 'same-id-two-tenants',
  title: "a user's rotation has the id of a global one, and gets its cached responses",
  released: true,
  at: 'none',
  isPossible: (spec) => findTenants(spec) !== undefined,
  nodes: (spec) => spec.nodes.map(({ id }) => id),
  async starting({ lab }) {
    const { rotation, user } = requireTenants(lab.spec);
    const config = { model_name: rotation, providers: [{ provider_id: user.own?.id, models: [{ name: user.own?.model, weight: 1 }] }] };
    await lab.mysql.root(
      `INSERT INTO ${schemaOf(lab)}.user_rotations (user_id, rotation_id, config) SELECT id, ?, ? FROM ${schemaOf(lab)}.users WHERE username = ?`,
      [rotation, JSON.stringify(config), user.username ?? ''],
    );
    return undefined;
  },
  async undo({ lab }) {
    await lab.mysql.root(`DELETE FROM ${schemaOf(lab)}.user_rotations WHERE rotation_id = ?`, [requireTenants(lab.spec).rotation]);
  },
  async prove({ lab }) {
    const { rotation, user } = requireTenants(lab.spec);
    const [node] = lab.nodes;
    const messages = [{ role: 'user', content: `lab ${randomUUID()}` }];
    await send(`${node?.url}/api/v1/chat/completions`, {
      token: lab.internals.secrets.own,
      json: { model: `rotation/${rotation}`, messages },
    });
    const callsBefore = await countAllProviderCalls(lab);
    const response = await send(`${node?.url}/api/u/${user.username}/chat/completions`, {
      token: lab.token(user.id),
      json: { model: `user-rotation/${rotation}`, messages },
    });
    const providerCalls = (await countAllProviderCalls(lab)) - callsBefore;
    return {
      inForce: response.status === 200 && providerCalls === 0,
      seen: `for a prompt of the global rotation, ${user.id} gets ${summarizeReply(response)}; ${providerCalls} requests reached a provider`,
    };
  },
  expect: (spec) => expectedFinding(symptoms.staleCache, 'cache', 'infrastructure', suspect.route(spec, requireTenants(spec).route.id)),
});
