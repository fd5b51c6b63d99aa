import { randomUUID } from 'node:crypto';
import type { ClusterDocument } from '../generated-files/cluster-document.js';
import type { AisbfJson, NodeSetup } from '../generated-files/node-files.js';
import type { LabNode } from '../model/lab-parts.js';
import type { VariationContext } from './variation.js';

// Each change is undone when the variation is reverted.

export function editClusterFile({ lab, onRevert }: VariationContext, edit: (document: ClusterDocument) => ClusterDocument): void {
  const editId = randomUUID();
  lab.internals.cluster.put(editId, edit);
  onRevert(() => lab.internals.cluster.drop(editId));
}

type DeclaredNode = ClusterDocument['nodes'][number];

export function declareNodes(context: VariationContext, fieldsOf: (node: LabNode) => Partial<DeclaredNode>): void {
  const fieldsByNodeName = new Map(context.lab.nodes.map((node) => [node.spec.name, fieldsOf(node)]));
  editClusterFile(context, (document) => ({
    ...document,
    nodes: document.nodes.map((node) => ({ ...node, ...fieldsByNodeName.get(node.id) })),
  }));
}

export const declareRedis = (context: VariationContext, fields: Partial<ClusterDocument['redis']>): void =>
  editClusterFile(context, (document) => ({ ...document, redis: { ...document.redis, ...fields } }));

/** Makes the checker detect the nodes' API and release itself, instead of reading them from the cluster file. */
export const declareNoContract = (context: VariationContext): void =>
  editClusterFile(context, ({ release: _, ...document }) => ({ ...document, contract: 'auto' }));

export async function configureNodes(
  { lab, onRevert }: VariationContext,
  edit: (setup: NodeSetup, index: number) => NodeSetup,
): Promise<void> {
  const editId = randomUUID();
  const restart = () => Promise.all(lab.nodes.map((node) => node.restart()));
  for (const [index, node] of lab.nodes.entries()) node.setup.put(editId, (setup) => edit(setup, index));
  onRevert(() => {
    for (const node of lab.nodes) node.setup.drop(editId);
    return restart();
  });
  await restart();
}

export const configureResponseCache = (context: VariationContext, settings: Partial<AisbfJson['response_cache']>): Promise<void> =>
  configureNodes(context, (setup) => ({
    ...setup,
    aisbf: { ...setup.aisbf, response_cache: { ...setup.aisbf.response_cache, ...settings } },
  }));

/** Runs `statements` in the production schema now, and `undo` when the variation is reverted. */
export async function changeDatabase({ lab, onRevert }: VariationContext, statements: string, undo: string): Promise<void> {
  const run = (sql: string) => lab.mysql.script(`USE ${lab.spec.environments.production.schema}; ${sql}`);
  await run(statements);
  onRevert(() => run(undo));
}
