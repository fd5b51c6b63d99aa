import { allNodes, defineFault, expectedFinding, keysWrittenBy, type LabSpec, needs, plannedSetup, suspect, symptoms } from '../toolkit.js';

const WEEK_SECONDS = 7 * 24 * 3600;

/** Returns the longest TTL that the lab has or allows without the fault. */
const longestUsualTtl = (labSpec: LabSpec): number =>
  Math.max(labSpec.maxResponseTtl, ...labSpec.nodes.map(({ id }) => plannedSetup(labSpec, id).aisbf.response_cache.ttl));

const faultyTtl = (labSpec: LabSpec): number => Math.max(WEEK_SECONDS, 2 * longestUsualTtl(labSpec));

export const ttlTooLong = defineFault({
  id: 'ttl-too-long',
  title: 'cached responses live longer than the declared maximum',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.responsesInRedis],
  nodesToRestart: allNodes,
  editNodeConfig: (config, { lab }) => ({
    ...config,
    aisbf: { ...config.aisbf, response_cache: { ...config.aisbf.response_cache, ttl: faultyTtl(lab.spec) } },
  }),
  async proveActive({ lab }) {
    const ttls: number[] = [];
    for (const node of lab.nodes) {
      const [key = ''] = await keysWrittenBy(lab, node);
      ttls.push(Number(await lab.redis.command('TTL', key)));
    }
    return {
      isActive: ttls.every((seconds) => seconds > longestUsualTtl(lab.spec)),
      observed: `new entries of the nodes live ${ttls.join(', ')} s`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.setting('response_cache.ttl')],
    }),
});
