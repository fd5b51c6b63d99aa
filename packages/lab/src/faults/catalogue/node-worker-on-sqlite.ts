import { defineFault, directEndpoint, expectedFinding, isApiUser, type NodeWorker, needs, send, suspect, symptoms } from '../toolkit.js';

/** The proof opens this many connections, so the second worker gets at least 3 of them. */
const PROOF_CONNECTIONS = 24;

/** The second worker knows no users, so a user's token is rejected on some connections but not on all. */
export const nodeWorkerOnSqlite = defineFault<NodeWorker>({
  id: 'node-worker-on-sqlite',
  title: "one of a node's workers serves from a local file",
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'node',
  requires: [needs.apiUser],
  // With `every: 3`, the second worker gets every third connection.
  randomParameters: { every: { min: 2, max: 8, integer: true } },
  async injectAndReturnState({ lab, target, parameter }) {
    const node = lab.node(target);
    const worker = await node.startWorker?.((config) => {
      const database = { ...config.aisbf.database, type: 'sqlite', sqlite_path: `${node.home}-worker/.aisbf/aisbf.db` } as const;
      return { ...config, aisbf: { ...config.aisbf, database } };
    });
    if (worker === undefined) throw new Error('Failed to start a second worker: this engine has none. Please use the native engine.');
    const { wires } = node;
    for (const proxy of [wires.client, wires.balancer]) proxy.divert(directEndpoint(worker), Math.round(parameter('every')));
    return worker;
  },
  async revert({ lab, target }, worker) {
    const { wires } = lab.node(target);
    await Promise.all([wires.client.revert(), wires.balancer.revert()]);
    await worker?.stop();
  },
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const user = lab.spec.identities.find(isApiUser);
    const token = lab.token(user?.id ?? '');
    const statuses: number[] = [];
    for (let sent = 0; sent < PROOF_CONNECTIONS; sent += 1)
      statuses.push((await send(`${node.url}/api/u/${user?.username}/models`, { token })).status);
    const rejected = statuses.filter((status) => status === 403).length;
    return {
      isActive: rejected > 0 && rejected < PROOF_CONNECTIONS,
      observed: `the token of ${user?.username} is rejected on ${rejected} of ${PROOF_CONNECTIONS} new connections`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'database',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
