import { randomUUID } from 'node:crypto';
import {
  allNodes,
  defineFault,
  expectedFinding,
  type Lab,
  type LabNode,
  type LabSpec,
  need,
  needs,
  type SpecIdentity,
  send,
  suspect,
  symptoms,
} from '../toolkit.js';

/** A row of `user_providers`, saved so that it can be inserted again. */
interface ProviderRow {
  readonly user: SpecIdentity;
  readonly provider: string;
  readonly userId: number;
  readonly config: string;
}

function findRoutedUserProvider({ identities, routes }: LabSpec): { readonly user: SpecIdentity; readonly provider: string } | undefined {
  for (const user of identities) {
    const privateProvider = user.own;
    const provider = privateProvider?.id;
    if (provider === undefined) continue;
    const isCalledByRoute = routes.some(
      (route) => route.identities.includes(user.id) && route.model.replace(':', '/') === `user-provider/${provider}`,
    );
    if (isCalledByRoute) return { user, provider };
  }
  return undefined;
}

const routeToUserProvider = need((labSpec) => findRoutedUserProvider(labSpec) !== undefined, {
  why: 'no route of the lab leads to a provider of a user',
  advice: 'add a route to a user-provider',
});

const schemaOf = (lab: Lab): string => lab.spec.environments.production.schema;

async function readProviderRow(lab: Lab): Promise<ProviderRow | undefined> {
  const found = findRoutedUserProvider(lab.spec);
  if (found === undefined) return undefined;
  const { user, provider } = found;
  const [row] = await lab.mysql.root(
    `SELECT p.user_id, p.config FROM ${schemaOf(lab)}.user_providers p JOIN ${schemaOf(lab)}.users u ON u.id = p.user_id
     WHERE u.username = ? AND p.provider_id = ?`,
    [user.username ?? '', provider],
  );
  return row === undefined ? undefined : { user, provider, userId: Number(row['user_id']), config: String(row['config']) };
}

/** Sends a chat as the user, which makes the node load and cache that user's providers. */
async function primeUserCache(lab: Lab, node: LabNode, { user, provider }: ProviderRow): Promise<void> {
  await send(`${node.url}/api/u/${user.username}/chat/completions`, {
    token: lab.token(user.id),
    json: { model: `user-provider/${provider}`, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] },
  });
}

/**
 * A node cached a user's configuration before the user's provider was saved. The lab deletes the provider's row, restarts all nodes, lets
 * only the target node serve the user, and inserts the row again.
 */
export const nodeStaleUserConfig = defineFault<ProviderRow>({
  id: 'node-stale-user-config',
  title: "a node keeps a user's old configuration after a change in MySQL",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.tokenLookups, routeToUserProvider],
  nodesToRestart: allNodes,
  async injectBeforeNodesStart({ lab }) {
    const row = await readProviderRow(lab);
    if (row === undefined) throw new Error("Failed to find the row of a user's provider in MySQL. Please report this.");
    await lab.mysql.root(`DELETE FROM ${schemaOf(lab)}.user_providers WHERE user_id = ? AND provider_id = ?`, [row.userId, row.provider]);
    return row;
  },
  async injectAfterNodesStart({ lab, target }, row) {
    if (row === undefined) return;
    await primeUserCache(lab, lab.node(target), row);
    await lab.mysql.root(`INSERT INTO ${schemaOf(lab)}.user_providers (user_id, provider_id, config) VALUES (?, ?, ?)`, [
      row.userId,
      row.provider,
      row.config,
    ]);
  },
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const found = findRoutedUserProvider(lab.spec);
    if (found === undefined) return { isActive: false, observed: 'no route leads to a provider of a user' };
    const { user, provider } = found;
    const isInDatabase = (await readProviderRow(lab)) !== undefined;
    const response = await send(`${node.url}/api/u/${user.username}/providers`, { token: lab.token(user.id) });
    const isListed = response.text.includes(`"${provider}"`);
    const isMissingOnNode = response.status === 200 && !isListed;
    return {
      isActive: isInDatabase && isMissingOnNode,
      observed: `MySQL ${isInDatabase ? 'holds' : 'lacks'} ${provider} of ${user.id}; the node's listing ${isListed ? 'has' : 'does not have'} it`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
