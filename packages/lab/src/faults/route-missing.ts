import {
  allNodes,
  defineFault,
  expectedFinding,
  type Lab,
  type LabSpec,
  type NodeSetup,
  providerJson,
  readNodeFile,
  routeOf,
  type SpecIdentity,
  suspect,
  withoutKey,
  withoutProvider,
} from './toolkit.js';

type RouteDefinition =
  | { readonly kind: 'autoselect' | 'rotation' | 'provider'; readonly id: string; readonly file: string }
  /** A user's private provider, which is a row in MySQL. */
  | { readonly kind: 'row'; readonly id: string; readonly owner: SpecIdentity };

function findRouteDefinition(labSpec: LabSpec, routeId: string): RouteDefinition {
  const { model } = routeOf(labSpec, routeId);
  // The model is `autoselect:ID`, `rotation:ID`, `user-provider:ID` or `PROVIDER/MODEL`.
  const [prefix = '', id = ''] = model.split(/[:/]/);
  if (prefix === 'autoselect') return { kind: prefix, id, file: 'autoselect.json' };
  if (prefix === 'rotation') return { kind: prefix, id, file: 'rotations.json' };
  if (prefix !== 'user-provider') return { kind: 'provider', id: prefix, file: 'providers.json' };
  const owner = labSpec.identities.find((identity) => identity.own?.id === id);
  if (owner === undefined) throw new Error(`Failed to inject route-missing at ${routeId}: no user owns ${id}. Please report this.`);
  return { kind: 'row', id, owner };
}

function withoutDefinition(config: NodeSetup, { kind, id }: RouteDefinition): NodeSetup {
  if (kind === 'autoselect') return { ...config, autoselects: withoutKey(config.autoselects, id) };
  if (kind === 'rotation') return { ...config, rotations: withoutKey(config.rotations, id) };
  return kind === 'provider' ? withoutProvider(config, id) : config;
}

const userProvidersTable = (lab: Lab): string => `${lab.spec.environments.production.schema}.user_providers`;

export const routeMissing = defineFault({
  id: 'route-missing',
  title: 'a route the apps call is on no node',
  worksOnRealNodes: true,
  targetKind: 'route',
  // All nodes restart even if only a row changes, because a node reads a user's provider ids only once.
  nodesToRestart: allNodes,
  editNodeConfig: (config, { lab, target }) => withoutDefinition(config, findRouteDefinition(lab.spec, target)),
  async injectBeforeNodesStart({ lab, target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition.kind === 'row') await lab.mysql.root(`DELETE FROM ${userProvidersTable(lab)} WHERE provider_id = ?`, [definition.id]);
  },
  async revert({ lab, target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition.kind !== 'row') return;
    const { username } = definition.owner;
    if (definition.owner.own === undefined) return;
    const { schema } = lab.spec.environments.production;
    await lab.mysql.root(
      `INSERT INTO ${userProvidersTable(lab)} (user_id, provider_id, config) SELECT id, ?, ? FROM ${schema}.users WHERE username = ?`,
      [definition.id, JSON.stringify(providerJson(definition.owner.own)), username ?? ''],
    );
  },
  async proveActive({ lab, target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition.kind === 'row') {
      const rows = await lab.mysql.root(`SELECT id FROM ${userProvidersTable(lab)} WHERE provider_id = ?`, [definition.id]);
      return { isActive: rows.length === 0, observed: `MySQL holds ${rows.length} rows of ${definition.id}` };
    }
    const texts = await Promise.all(lab.nodes.map((node) => readNodeFile(node, definition.file)));
    const nodesWithRoute = texts.filter((text) => text.includes(`"${definition.id}": {`)).length;
    return { isActive: nodesWithRoute === 0, observed: `${definition.file} holds ${definition.id} on ${nodesWithRoute} nodes` };
  },
  expectedDiagnosis: (labSpec, routeId) =>
    expectedFinding({ faultyLayer: 'route', fixCategory: 'route-policy', suspects: [suspect.route(labSpec, routeId)] }),
});
