import { defineFault, expectedFinding, formatKeyList, keysWrittenBy, suspect, symptoms } from './toolkit.js';

export const sharedPrefix = defineFault({
  id: 'shared-prefix',
  title: "another environment writes under production's prefixes",
  worksOnRealNodes: true,
  targetKind: 'environment',
  nodesToRestart: (labSpec) => [labSpec.staging.id],
  editNodeConfig(config, { lab }) {
    const { cachePrefix, responsePrefix } = lab.spec.environments.production;
    const { cache, response_cache } = config.aisbf;
    return {
      ...config,
      aisbf: {
        ...config.aisbf,
        cache: { ...cache, redis_key_prefix: cachePrefix },
        response_cache: { ...response_cache, redis_key_prefix: responsePrefix },
      },
    };
  },
  async proveActive({ lab }) {
    const keys = await keysWrittenBy(lab, lab.staging);
    const { responsePrefix } = lab.spec.environments.production;
    return { isActive: keys.some((key) => key.startsWith(responsePrefix)), observed: `staging's node writes ${formatKeyList(keys)}` };
  },
  expectedDiagnosis: ({ environments }) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.environment(environments.staging.name)],
    }),
});
