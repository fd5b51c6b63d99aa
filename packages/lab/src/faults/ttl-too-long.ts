import { allNodes, defineFault, expectedFinding, keysWrittenBy, suspect, symptoms } from './toolkit.js';

/** The faulty TTL. It is far above the 15 minutes that the lab's cluster file allows. */
const WEEK_SECONDS = 7 * 24 * 3600;

export const ttlTooLong = defineFault({
  id: 'ttl-too-long',
  title: 'cached responses live longer than the declared maximum',
  worksOnRealNodes: true,
  targetKind: 'none',
  nodesToRestart: allNodes,
  editNodeConfig: (config) => ({
    ...config,
    aisbf: { ...config.aisbf, response_cache: { ...config.aisbf.response_cache, ttl: WEEK_SECONDS } },
  }),
  async proveActive({ lab }) {
    const ttls: number[] = [];
    for (const node of lab.nodes) {
      const [key = ''] = await keysWrittenBy(lab, node);
      ttls.push(Number(await lab.redis.command('TTL', key)));
    }
    return {
      isActive: ttls.every((seconds) => seconds > lab.spec.maxResponseTtl),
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
