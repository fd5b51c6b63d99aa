import {
  defineFault,
  differsFromSomeNode,
  expectedFinding,
  type NodeSetup,
  onlyTargetNode,
  readNodeFile,
  send,
  suspect,
  symptoms,
} from '../toolkit.js';

/** The limit is so low that a handful of requests from one client exceeds it. */
const REQUESTS_PER_MINUTE = 3;
const PROOF_REQUESTS = REQUESTS_PER_MINUTE + 2;
const LIMIT_IN_FILE = new RegExp(`"requests_per_minute": ${REQUESTS_PER_MINUTE}\\b`);

function withRateLimit(config: NodeSetup): NodeSetup {
  const limit = { requests_per_minute: REQUESTS_PER_MINUTE, requests_per_hour: 1000 };
  return { ...config, aisbf: { ...config.aisbf, client_rate_limiting: { enabled: true, api: limit, general: limit } } };
}

export const nodeRateLimits = defineFault({
  id: 'node-rate-limits',
  title: 'a node rate-limits its clients and the others do not',
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig: withRateLimit,
  async proveActive({ lab, target }) {
    const files = await Promise.all(lab.nodes.map((node) => readNodeFile(node, 'aisbf.json')));
    const limitingNodes = lab.nodes.filter((_, index) => LIMIT_IN_FILE.test(files[index] ?? '')).map((labNode) => labNode.spec.id);
    const statuses: number[] = [];
    for (let sent = 0; sent < PROOF_REQUESTS; sent += 1) statuses.push((await send(`${lab.node(target).url}/`)).status);
    return {
      isActive: differsFromSomeNode(target, limitingNodes, lab) && statuses.at(-1) === 429,
      observed: `${limitingNodes.join(', ') || 'no node'}: set to ${REQUESTS_PER_MINUTE} a minute; GET / of ${target} gets ${statuses.join(', ')}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
