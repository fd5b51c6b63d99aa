import { buildSetup, type NodeSurroundings } from '../../generated-files/build-setup.js';
import type { NodeSetup } from '../../generated-files/node-files.js';
import { type LabSpec, nodeOf } from '../../topology/spec.js';

const NOWHERE = { host: '', port: 0 };
const NO_SURROUNDINGS: NodeSurroundings = {
  folder: '',
  port: 0,
  mysql: NOWHERE,
  redis: NOWHERE,
  mysqlPassword: '',
  globalTokens: [],
  dashboardPassword: '',
};

/** `reproduce` asks about every fault at every target. */
const setupsBySpec = new WeakMap<LabSpec, Map<string, NodeSetup>>();

/** Returns the files that a node has without any fault. They lack addresses and secrets, so the lab need not run. */
export function plannedSetup(labSpec: LabSpec, nodeId: string): NodeSetup {
  const setups = setupsBySpec.get(labSpec) ?? new Map<string, NodeSetup>();
  const setup = setups.get(nodeId) ?? buildSetup(labSpec, nodeOf(labSpec, nodeId), NO_SURROUNDINGS);
  setupsBySpec.set(labSpec, setups.set(nodeId, setup));
  return setup;
}

export interface RedisPrefixes {
  readonly cachePrefix: string;
  readonly responsePrefix: string;
}

/** Returns the key prefixes of a node, by default the first. A team's `aisbf.json` may have other prefixes than its cluster file. */
export function redisPrefixes(labSpec: LabSpec, nodeId = labSpec.nodes[0]?.id): RedisPrefixes {
  if (nodeId === undefined) return labSpec.environments.production;
  const { cache, response_cache } = plannedSetup(labSpec, nodeId).aisbf;
  return { cachePrefix: cache.redis_key_prefix, responsePrefix: response_cache.redis_key_prefix };
}
