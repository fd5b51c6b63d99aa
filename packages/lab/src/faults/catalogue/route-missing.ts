import {
  allNodes,
  defineFault,
  expectedFinding,
  idsOnDisk,
  type Lab,
  type LabSpec,
  type NodeSetup,
  needs,
  parseRoute,
  plannedSetup,
  providerJson,
  type Requirement,
  routeOf,
  type SpecIdentity,
  suspect,
  withoutKey,
  withoutProvider,
} from '../toolkit.js';

const FILES = { autoselect: 'autoselect.json', rotation: 'rotations.json', provider: 'providers.json' } as const;

type RouteDefinition =
  | { readonly kind: keyof typeof FILES; readonly id: string }
  /** A user's private provider, which is a row in MySQL. */
  | { readonly kind: 'row'; readonly id: string; readonly owner: SpecIdentity };

/** Returns undefined if neither a node nor a user defines the route. */
function findRouteDefinition(labSpec: LabSpec, routeId: string): RouteDefinition | undefined {
  const { kind, id } = parseRoute(routeOf(labSpec, routeId).model);
  if (kind !== 'user-provider') {
    return labSpec.nodes.some((node) => id in plannedSetup(labSpec, node.id)[`${kind}s`]) ? { kind, id } : undefined;
  }
  const owner = labSpec.identities.find((identity) => identity.own?.id === id);
  return owner && { kind: 'row', id, owner };
}

const definedRoute: Requirement = (labSpec, routeId) => {
  const definition = findRouteDefinition(labSpec, routeId);
  if (definition === undefined) return { why: `the route ${routeId} is missing already`, advice: 'choose another route' };
  return definition.kind === 'row' ? needs.tokenLookups(labSpec, '') : undefined;
};

/** A released node does not start without any autoselect, so the last one is renamed. */
function withoutAutoselect({ autoselects }: NodeSetup, id: string): NodeSetup['autoselects'] {
  const others = withoutKey(autoselects, id);
  const removed = autoselects[id];
  return removed === undefined || Object.keys(others).length > 0 ? others : { [`former-${id}`]: removed };
}

function withoutDefinition(config: NodeSetup, definition: RouteDefinition | undefined): NodeSetup {
  if (definition?.kind === 'autoselect') return { ...config, autoselects: withoutAutoselect(config, definition.id) };
  if (definition?.kind === 'rotation') return { ...config, rotations: withoutKey(config.rotations, definition.id) };
  return definition?.kind === 'provider' ? withoutProvider(config, definition.id) : config;
}

const userProvidersTable = (lab: Lab): string => `${lab.spec.environments.production.schema}.user_providers`;

export const routeMissing = defineFault({
  id: 'route-missing',
  title: 'a route the apps call is on no node',
  worksOnRealNodes: true,
  targetKind: 'route',
  requires: [definedRoute],
  // All nodes restart even if only a row changes, because a node reads a user's provider ids only once.
  nodesToRestart: allNodes,
  editNodeConfig: (config, { lab, target }) => withoutDefinition(config, findRouteDefinition(lab.spec, target)),
  async injectBeforeNodesStart({ lab, target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition?.kind === 'row') await lab.mysql.root(`DELETE FROM ${userProvidersTable(lab)} WHERE provider_id = ?`, [definition.id]);
  },
  async revert({ lab, target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition?.kind !== 'row') return;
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
    if (definition === undefined) return { isActive: false, observed: `the lab never had ${target}` };
    if (definition.kind === 'row') {
      const rows = await lab.mysql.root(`SELECT id FROM ${userProvidersTable(lab)} WHERE provider_id = ?`, [definition.id]);
      return { isActive: rows.length === 0, observed: `MySQL holds ${rows.length} rows of ${definition.id}` };
    }
    const file = FILES[definition.kind];
    const idsByNode = await Promise.all(lab.nodes.map((node) => idsOnDisk(node, file)));
    const nodesWithRoute = idsByNode.filter((ids) => ids.includes(definition.id)).length;
    return { isActive: nodesWithRoute === 0, observed: `${file} holds ${definition.id} on ${nodesWithRoute} nodes` };
  },
  expectedDiagnosis: (labSpec, routeId) =>
    expectedFinding({ faultyLayer: 'route', fixCategory: 'route-policy', suspects: [suspect.route(labSpec, routeId)] }),
});
