import {
  defineFault,
  expectedFinding,
  needs,
  onlyTargetNode,
  responseKeysWrittenByHost,
  sendUniqueChat,
  summarizeReply,
  suspect,
  symptoms,
  watchRedis,
} from '../toolkit.js';

/** One node caches responses in its own memory, by configuration or because Redis was unreachable when it started. */
export const nodeMemoryCache = defineFault({
  id: 'node-memory-cache',
  title: "a node's response cache is in its own memory",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.responsesInRedis],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({
    ...config,
    aisbf: { ...config.aisbf, response_cache: { ...config.aisbf.response_cache, backend: 'memory' } },
  }),
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    let responseSummary = 'nothing';
    let hasSucceeded = false;
    const commands = await watchRedis(lab.redis.endpoint, async () => {
      const response = await sendUniqueChat(lab, node);
      hasSucceeded = response.status === 200;
      responseSummary = summarizeReply(response);
    });
    const keys = responseKeysWrittenByHost(commands, node.spec.host);
    return {
      isActive: hasSucceeded && keys.length === 0,
      observed: `${target} returns ${responseSummary} and stores ${keys.length} responses in Redis`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
