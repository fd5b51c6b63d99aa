import type { NodeWorker } from '../lab-parts.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/** The proof opens this many connections, so the second worker gets at least 3 of them. */
const PROOF_CONNECTIONS = 24;

/**
 * Fault: one of a node's worker processes uses a local SQLite file. The lab starts a second worker and diverts every n-th connection to it
 * (`every`). That worker knows no users, so the proof expects a user's token to be rejected on some connections but not on all.
 */
export const nodeWorkerOnSqlite = defineFault<NodeWorker>({
  id: 'node-worker-on-sqlite',
  title: "one of a node's workers serves from a local file",
  released: true,
  engine: 'native',
  at: 'node',
  ranges: { every: [2, 8] },
  async started({ lab, place: target, drawn }) {
    const node = lab.node(target);
    const worker = await node.startWorker?.((setup) => {
      const database = { ...setup.aisbf.database, type: 'sqlite', sqlite_path: `${node.home}-worker/.aisbf/aisbf.db` } as const;
      return { ...setup, aisbf: { ...setup.aisbf, database } };
    });
    if (worker === undefined) throw new Error('Failed to start a second worker: this engine has none. Please use the native engine.');
    for (const wire of [node.wires.client, node.wires.balancer]) wire.divert(worker.own, Math.round(drawn('every')));
  },
  async undo({ lab, place: target }, worker) {
    const { client, balancer } = lab.node(target).wires;
    await Promise.all([client.revert(), balancer.revert()]);
    await worker?.stop();
  },
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const user = lab.spec.identities.find(({ kind }) => kind === 'user');
    const token = lab.token(user?.id ?? '');
    const statuses: number[] = [];
    for (let sent = 0; sent < PROOF_CONNECTIONS; sent += 1)
      statuses.push((await send(`${node.url}/api/u/${user?.username}/models`, { token })).status);
    const rejected = statuses.filter((status) => status === 403).length;
    return {
      inForce: rejected > 0 && rejected < PROOF_CONNECTIONS,
      seen: `the token of ${user?.username} is rejected on ${rejected} of ${PROOF_CONNECTIONS} new connections`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'database', 'infrastructure', suspect.node(spec, target)),
});
