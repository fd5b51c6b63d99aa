import { z } from 'zod';
import {
  defineFault,
  differsFromSomeNode,
  expectedFinding,
  type Lab,
  type LabNode,
  labGlobalToken,
  needs,
  redisPrefixes,
  send,
  splitNodeProviderTarget,
  suspect,
  symptoms,
} from '../toolkit.js';

const COOLDOWN_SECONDS = 3600;
/** The cooldown's Redis key expires a little after the cooldown itself. */
const KEY_TTL_SECONDS = COOLDOWN_SECONDS + 60;

const providerHealthSchema = z.record(z.string(), z.looseObject({ status: z.string() }));

const cooldownKey = (lab: Lab, node: string, provider: string): string =>
  `${redisPrefixes(lab.spec, node).cachePrefix}aisbf:provider_disabled:${provider}`;

/** Fetches a node's view of provider health. As a side effect, the node reads the cooldowns in Redis and remembers them. */
async function fetchProviderHealth(lab: Lab, node: LabNode): Promise<Readonly<Record<string, { readonly status: string }>>> {
  const { text } = await send(`${node.url}/api/v1/providers/health`, { token: labGlobalToken(lab) });
  return providerHealthSchema.parse(JSON.parse(text));
}

/**
 * A node that has read a cooldown from Redis keeps it until its deadline, even if the key is deleted or another node succeeds. The lab
 * writes the key, lets only this node read it, and deletes it.
 */
export const nodeDisabledProvider = defineFault({
  id: 'node-disabled-provider',
  title: 'only one node keeps a provider disabled',
  worksOnRealNodes: true,
  targetKind: 'node/provider',
  requires: [needs.workingTargetProvider, needs.providerStateInRedis],
  nodesToRestart: (_labSpec, target) => [splitNodeProviderTarget(target).node],
  async injectAfterNodesStart({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    // Nodes store the deadline as a NUL byte followed by Unix time in seconds.
    const deadline = `\0${Date.now() / 1000 + COOLDOWN_SECONDS}`;
    await lab.redis.command('SET', cooldownKey(lab, node, provider), deadline, 'EX', String(KEY_TTL_SECONDS));
    await fetchProviderHealth(lab, lab.node(node));
    await lab.redis.command('DEL', cooldownKey(lab, node, provider));
  },
  async proveActive({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    const keyCount = await lab.redis.command('EXISTS', cooldownKey(lab, node, provider));
    const healthByNode = await Promise.all(lab.nodes.map((labNode) => fetchProviderHealth(lab, labNode)));
    const nodesInCooldown = lab.nodes
      .filter((_, index) => healthByNode[index]?.[provider]?.status === 'unavailable')
      .map((labNode) => labNode.spec.id);
    return {
      isActive: keyCount === 0 && differsFromSomeNode(node, nodesInCooldown, lab),
      observed: `Redis ${keyCount === 0 ? 'has no' : 'has a'} cooldown for ${provider}; ${nodesInCooldown.length === 0 ? 'no node' : nodesInCooldown.join(', ')} reports it as unavailable`,
    };
  },
  expectedDiagnosis(labSpec, target) {
    const { node, provider } = splitNodeProviderTarget(target);
    return expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, node), suspect.provider(provider)],
    });
  },
});
