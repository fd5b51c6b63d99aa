import { providerJson } from '../files/build-setup.js';
import type { NodeSetup } from '../files/node-files.js';
import type { Lab } from '../lab.js';
import { type LabSpec, routeOf, type SpecIdentity } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { readNodeFile } from './observe/files.js';
import { withoutKey, withoutProvider } from './setup-edits.js';

/** Where a route is defined: in one of the nodes' files, or in a user's row in MySQL. `of` is the kind of definition. */
type RouteDefinition =
  | { readonly of: 'autoselect' | 'rotation' | 'provider'; readonly id: string; readonly file: string }
  | { readonly of: 'row'; readonly id: string; readonly owner: SpecIdentity };

function findRouteDefinition(spec: LabSpec, target: string): RouteDefinition {
  const { model } = routeOf(spec, target);
  const [kind = '', id = ''] = model.split(/[:/]/);
  if (kind === 'autoselect') return { of: kind, id, file: 'autoselect.json' };
  if (kind === 'rotation') return { of: kind, id, file: 'rotations.json' };
  if (kind !== 'user-provider') return { of: 'provider', id: kind, file: 'providers.json' };
  const owner = spec.identities.find(({ own }) => own?.id === id);
  if (owner === undefined) throw new Error(`Failed to inject route-missing at ${target}: no user owns ${id}. Please report this.`);
  return { of: 'row', id, owner };
}

function withoutDefinition(setup: NodeSetup, { of, id }: RouteDefinition): NodeSetup {
  if (of === 'autoselect') return { ...setup, autoselects: withoutKey(setup.autoselects, id) };
  if (of === 'rotation') return { ...setup, rotations: withoutKey(setup.rotations, id) };
  return of === 'provider' ? withoutProvider(setup, id) : setup;
}

const userProvidersTable = (lab: Lab): string => `${lab.spec.environments.production.schema}.user_providers`;

/**
 * Fault: a route that applications call exists on no node. The lab removes its rotation, autoselect or provider from the nodes' files, or
 * deletes the user's provider from MySQL. The proof checks that the definition is gone.
 */
export const routeMissing = defineFault({
  id: 'route-missing',
  title: 'a route the apps call is on no node',
  released: true,
  at: 'route',
  // All nodes restart even if only a row changes, because a node reads a user's provider ids only once.
  nodes: (spec) => spec.nodes.map(({ id }) => id),
  setup: (setup, { lab, place: target }) => withoutDefinition(setup, findRouteDefinition(lab.spec, target)),
  async starting({ lab, place: target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition.of === 'row') await lab.mysql.root(`DELETE FROM ${userProvidersTable(lab)} WHERE provider_id = ?`, [definition.id]);
    return undefined;
  },
  async undo({ lab, place: target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition.of !== 'row' || definition.owner.own === undefined) return;
    const { schema } = lab.spec.environments.production;
    await lab.mysql.root(
      `INSERT INTO ${userProvidersTable(lab)} (user_id, provider_id, config) SELECT id, ?, ? FROM ${schema}.users WHERE username = ?`,
      [definition.id, JSON.stringify(providerJson(definition.owner.own)), definition.owner.username ?? ''],
    );
  },
  async prove({ lab, place: target }) {
    const definition = findRouteDefinition(lab.spec, target);
    if (definition.of === 'row') {
      const rows = await lab.mysql.root(`SELECT id FROM ${userProvidersTable(lab)} WHERE provider_id = ?`, [definition.id]);
      return { inForce: rows.length === 0, seen: `MySQL holds ${rows.length} rows of ${definition.id}` };
    }
    const texts = await Promise.all(lab.nodes.map((node) => readNodeFile(node, definition.file)));
    const nodesWithRoute = texts.filter((text) => text.includes(`"${definition.id}": {`)).length;
    return { inForce: nodesWithRoute === 0, seen: `${definition.file} holds ${definition.id} on ${nodesWithRoute} nodes` };
  },
  expect: (spec, target) => expectedFinding(null, 'route', 'route-policy', suspect.route(spec, target)),
});
