import {
  defineFault,
  expectedFinding,
  formatKeyList,
  hasResponsePrefix,
  keysWrittenBy,
  need,
  needs,
  redisPrefixes,
  suspect,
  symptoms,
} from '../toolkit.js';

const separatePrefixes = need((labSpec) => redisPrefixes(labSpec).responsePrefix !== labSpec.environments.staging.responsePrefix, {
  why: 'both environments have the same prefix for responses already',
  advice: 'give each its own',
});

export const sharedPrefix = defineFault({
  id: 'shared-prefix',
  title: "another environment writes under production's prefixes",
  worksOnRealNodes: true,
  targetKind: 'environment',
  requires: [needs.responsesInRedis, separatePrefixes],
  nodesToRestart: (labSpec) => [labSpec.staging.id],
  editNodeConfig(config, { lab }) {
    const { cachePrefix, responsePrefix } = redisPrefixes(lab.spec);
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
    const { responsePrefix } = redisPrefixes(lab.spec);
    return {
      isActive: keys.some((key) => hasResponsePrefix(key, responsePrefix)),
      observed: `staging's node writes ${formatKeyList(keys)}`,
    };
  },
  expectedDiagnosis: ({ environments }) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.environment(environments.staging.name)],
    }),
});
