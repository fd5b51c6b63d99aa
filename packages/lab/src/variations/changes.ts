import { randomUUID } from 'node:crypto';
import type { ClusterDocument } from '../files/cluster-document.js';
import type { AisbfJson, NodeSetup } from '../files/node-files.js';
import type { LabNode } from '../lab-parts.js';
import type { VariationContext } from './variation.js';

// A variation (a healthy cluster setup) changes a running lab with these helpers. Each change is undone when the variation is reverted.

/** Edits the cluster file. The lab keeps each edit under a key, so that it can be dropped later. */
export function editClusterFile({ lab, onRevert }: VariationContext, edit: (document: ClusterDocument) => ClusterDocument): void {
  const key = randomUUID();
  lab.internals.cluster.put(key, edit);
  onRevert(() => lab.internals.cluster.drop(key));
}

type DeclaredNode = ClusterDocument['nodes'][number];

/** Sets keys in each node's entry of the cluster file. */
export function declareNodes(context: VariationContext, keysOf: (node: LabNode) => Partial<DeclaredNode>): void {
  const keys = new Map(context.lab.nodes.map((node) => [node.spec.name, keysOf(node)]));
  editClusterFile(context, (document) => ({ ...document, nodes: document.nodes.map((node) => ({ ...node, ...keys.get(node.id) })) }));
}

/** Sets keys in the `redis` section of the cluster file. */
export const declareRedis = (context: VariationContext, keys: Partial<ClusterDocument['redis']>): void =>
  editClusterFile(context, (document) => ({ ...document, redis: { ...document.redis, ...keys } }));

/** Makes the checker detect the nodes' API (the "contract") and release itself, instead of reading them from the cluster file. */
export const declareNoContract = (context: VariationContext): void =>
  editClusterFile(context, ({ release: _, ...document }) => ({ ...document, contract: 'auto' }));

/** Restarts the production nodes with an edited configuration. */
export async function configureNodes(
  { lab, onRevert }: VariationContext,
  edit: (setup: NodeSetup, index: number) => NodeSetup,
): Promise<void> {
  const key = randomUUID();
  const restart = () => Promise.all(lab.nodes.map((node) => node.restart()));
  for (const [index, node] of lab.nodes.entries()) node.setup.put(key, (setup) => edit(setup, index));
  onRevert(() => {
    for (const node of lab.nodes) node.setup.drop(key);
    return restart();
  });
  await restart();
}

/** Restarts the production nodes with these settings of the response cache. */
export const configureResponseCache = (context: VariationContext, keys: Partial<AisbfJson['response_cache']>): Promise<void> =>
  configureNodes(context, (setup) => ({ ...setup, aisbf: { ...setup.aisbf, response_cache: { ...setup.aisbf.response_cache, ...keys } } }));

/** Runs `statements` in the production schema now, and `undo` when the variation is reverted. */
export async function changeDatabase({ lab, onRevert }: VariationContext, statements: string, undo: string): Promise<void> {
  const run = (sql: string) => lab.mysql.script(`USE ${lab.spec.environments.production.schema}; ${sql}`);
  await run(statements);
  onRevert(() => run(undo));
}
