import {
  allNodesIfAtLeast,
  defineFault,
  expectedWarning,
  type FaultContext,
  keysWrittenBy,
  type LabSpec,
  need,
  needs,
  onlyTargetNode,
  plannedSetup,
  suspect,
  symptoms,
} from '../toolkit.js';

/** The proof must read an entry before it expires. */
const MIN_USUAL_TTL_SECONDS = 10;
const TTL_RANGE = { min: 30, max: 300 };

const usualTtl = (labSpec: LabSpec, node: string): number => plannedSetup(labSpec, node).aisbf.response_cache.ttl;

const shortTtl = ({ lab, target, parameter }: FaultContext): number =>
  Math.round(Math.min(parameter('ttl'), usualTtl(lab.spec, target) / 2));

const ttlToShorten = need((labSpec, node) => usualTtl(labSpec, node) >= MIN_USUAL_TTL_SECONDS, {
  why: `cached responses expire within ${MIN_USUAL_TTL_SECONDS} s already`,
  advice: 'raise response_cache.ttl in aisbf.json',
});

export const nodeShortTtl = defineFault({
  id: 'node-short-ttl',
  title: "a node's cached responses expire too soon",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.responsesInRedis, ttlToShorten],
  // The TTL is in seconds. It is at most half of the usual one, which is 600 in the default lab.
  randomParameters: { ttl: TTL_RANGE },
  allowedParameters(labSpec, target) {
    const max = Math.min(TTL_RANGE.max, Math.floor(usualTtl(labSpec, target) / 2));
    return { ttl: { min: Math.min(TTL_RANGE.min, max), max, integer: true } };
  },
  // The diagnosis needs 3 nodes to identify the one that differs.
  possibleTargets: allNodesIfAtLeast(3),
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config, context) => ({
    ...config,
    aisbf: { ...config.aisbf, response_cache: { ...config.aisbf.response_cache, ttl: shortTtl(context) } },
  }),
  async proveActive(context) {
    const { lab, target } = context;
    const [key = ''] = await keysWrittenBy(lab, lab.node(target));
    const ttlSeconds = Number(await lab.redis.command('TTL', key));
    return {
      isActive: ttlSeconds > 0 && ttlSeconds <= shortTtl(context),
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
