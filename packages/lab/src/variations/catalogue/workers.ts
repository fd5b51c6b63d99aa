import { configureNodes, declareNodes } from '../changes.js';
import { type Address, sendAsApplication } from '../proofs/application.js';
import type { Site, Variation, VariationGroup } from '../variation.js';

const WORKERS = 2;
const CONNECTIONS = 6;

/**
 * Counts the processes behind an address. Each process orders the methods in the `Allow` header differently when it rejects HEAD on this
 * path.
 */
async function countProcesses(address: Address): Promise<number> {
  const orders = new Set<string>();
  for (let sent = 0; sent < CONNECTIONS; sent += 1) {
    const { headers } = await sendAsApplication(address, '/dashboard/api/studio/lab', { method: 'HEAD' });
    orders.add(String(headers['allow']));
  }
  return orders.size;
}

const startWorkers = (site: Site): Promise<void> => configureNodes(site, (setup) => ({ ...setup, workers: WORKERS }));

const WITH_WORKERS: Pick<Variation, 'fakeOnly' | 'masks' | 'excludes' | 'proof'> = {
  // The lab starts a released node with its main.py, which cannot have workers.
  fakeOnly: true,
  masks: ['node-keeps-user-config'],
  // The proofs of these faults need every request to reach the memory of the same process.
  excludes: ['limit-counted-per-node', 'node-rate-limits', 'node-keeps-tokens', 'node-stale-user-config'],
  proof: {
    text: 'new connections to each node get two different `Allow` headers',
    async run({ lab }) {
      const counts = await Promise.all(lab.internals.cluster.current().nodes.map(countProcesses));
      return { inForce: counts.every((count) => count === WORKERS), seen: `processes by node: ${counts.join(', ')}` };
    },
  },
};

/**
 * Healthy clusters whose nodes run several worker processes. Unless the cluster file declares them, the diagnosis must give the warning
 * that `says` names. The other fields are described in ../variation.ts.
 */
export const workers: VariationGroup = {
  title: 'Several workers',
  variations: [
    {
      ...WITH_WORKERS,
      id: 'two-workers',
      title: 'each node runs two workers, as with `WEB_CONCURRENCY=2`',
      says: 'node-has-several-processes',
      apply: startWorkers,
    },
    {
      ...WITH_WORKERS,
      id: 'two-workers-declared',
      title: 'each node runs two workers, declared with `workers: 2`',
      apply(site) {
        declareNodes(site, () => ({ workers: WORKERS }));
        return startWorkers(site);
      },
    },
  ],
};
