import { allNodesIfAtLeast, defineFault, expectedWarning, keysWrittenBy, onlyTargetNode, suspect, symptoms } from './toolkit.js';

export const nodeShortTtl = defineFault({
  id: 'node-short-ttl',
  title: "a node's cached responses expire too soon",
  worksOnRealNodes: true,
  targetKind: 'node',
  // The TTL is in seconds. The other nodes use 600.
  randomParameters: { ttl: { min: 30, max: 300 } },
  // It takes 3 nodes to identify the one that differs.
  possibleTargets: allNodesIfAtLeast(3),
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config, { parameter }) => ({
    ...config,
    aisbf: { ...config.aisbf, response_cache: { ...config.aisbf.response_cache, ttl: Math.round(parameter('ttl')) } },
  }),
  async proveActive({ lab, target, parameter }) {
    const [key = ''] = await keysWrittenBy(lab, lab.node(target));
    const ttlSeconds = Number(await lab.redis.command('TTL', key));
    return {
      isActive: ttlSeconds > 0 && ttlSeconds <= Math.round(parameter('ttl')),
      observed: `a new entry of ${target} lives ${ttlSeconds} s`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
