import { rm } from 'node:fs/promises';
import {
  allNodes,
  defineFault,
  deleteRedisKeys,
  differsFromSomeNode,
  expectedFinding,
  hasQuirk,
  type Lab,
  type LabNode,
  need,
  needs,
  providerOf,
  redisPrefixes,
  sendUniqueChat,
  splitNodeProviderTarget,
  suspect,
  symptoms,
  withCacheInSqlite,
} from '../toolkit.js';

const ID = 'node-ignores-disabled-provider';

const manualDisableWorks = need((labSpec) => !hasQuirk(labSpec, 'switches-per-rotation'), {
  why: 'this release disables a provider only in a rotation',
  advice: 'use an older release',
});

const tableOf = (lab: Lab): string => `${lab.spec.environments.production.schema}.provider_manual_disabled`;

async function enableProvider(lab: Lab, provider: string): Promise<void> {
  await lab.mysql.root(`DELETE FROM ${tableOf(lab)} WHERE user_id IS NULL AND provider_id = ?`, [provider]);
}

/** The node forgets its cache at its next start. */
async function deleteCacheFile(node: LabNode): Promise<void> {
  const file = node.setup.current().aisbf.cache.sqlite_path;
  await Promise.all([file, `${file}-wal`, `${file}-shm`].map((path) => rm(path, { force: true })));
}

async function callsProvider(lab: Lab, node: LabNode, provider: string): Promise<boolean> {
  const { status } = await sendUniqueChat(lab, node, { model: `${provider}/${providerOf(lab.spec, provider).model}` });
  return status === 200;
}

/**
 * With `cache.type` at sqlite, each node caches for itself that a provider is enabled. A node that has done so misses that the provider
 * is then disabled through another node.
 */
export const nodeIgnoresDisabledProvider = defineFault({
  id: ID,
  title: 'cache.type was left at sqlite, and a node goes on calling a provider that was disabled',
  similarToFault: 'node-disabled-provider',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'node/provider',
  requires: [needs.workingTargetProvider, needs.mysql, manualDisableWorks],
  nodesToRestart: allNodes,
  async injectBeforeNodesStart({ lab }) {
    await Promise.all(lab.nodes.map(deleteCacheFile));
  },
  editNodeConfig: withCacheInSqlite,
  async injectAfterNodesStart({ lab, target }) {
    const { provider } = splitNodeProviderTarget(target);
    // Each injection restarts all nodes, so it also restores the fault at its earlier targets.
    const places = [...lab.internals.activeFaults].flatMap(({ id, place }) => (id === ID ? [place] : []));
    const ignores = ({ spec }: LabNode): boolean => places.includes(`${spec.id}/${provider}`);
    await deleteRedisKeys(lab, redisPrefixes(lab.spec).cachePrefix);
    await enableProvider(lab, provider);
    for (const node of lab.nodes.filter(ignores)) await callsProvider(lab, node, provider);
    await lab.mysql.root(`INSERT INTO ${tableOf(lab)} (user_id, provider_id) VALUES (NULL, ?)`, [provider]);
    const others = lab.nodes.filter((node) => !ignores(node));
    await Promise.all(others.map(deleteCacheFile));
    await Promise.all(others.map((node) => node.restart()));
  },
  async revert({ lab, target }) {
    await enableProvider(lab, splitNodeProviderTarget(target).provider);
    await Promise.all(lab.nodes.map(deleteCacheFile));
  },
  async proveActive({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    const rows = await lab.mysql.root(`SELECT 1 FROM ${tableOf(lab)} WHERE user_id IS NULL AND provider_id = ?`, [provider]);
    if (rows.length === 0) return { isActive: false, observed: `MySQL does not disable ${provider}` };
    const calls = await Promise.all(lab.nodes.map((one) => callsProvider(lab, one, provider)));
    const calling = lab.nodes.filter((_, index) => calls[index]).map(({ spec }) => spec.id);
    return {
      isActive: differsFromSomeNode(node, calling, lab),
      observed: `MySQL disables ${provider}; a chat over it succeeds on ${calling.length === 0 ? 'no node' : calling.join(', ')}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, splitNodeProviderTarget(target).node)],
    }),
});
