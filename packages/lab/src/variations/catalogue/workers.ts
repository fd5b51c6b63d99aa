import { configureNodes, declareNodes } from '../changes.js';
import { type Address, sendAsApplication } from '../proofs/application.js';
import type { Variation, VariationContext, VariationGroup } from '../variation.js';

const WORKERS = 2;
/** The number of requests, each on a new connection, that are sent to reach every worker of a node. */
const CONNECTIONS = 6;

/**
 * Counts the processes behind an address. A node rejects HEAD on the path below with an `Allow` header, and each process lists the methods
 * in that header in a different order.
 */
async function countProcesses(address: Address): Promise<number> {
  const orders = new Set<string>();
  for (let sent = 0; sent < CONNECTIONS; sent += 1) {
    const { headers } = await sendAsApplication(address, '/dashboard/api/studio/lab', { method: 'HEAD' });
    orders.add(String(headers['allow']));
  }
  return orders.size;
}

const startWorkers = (context: VariationContext): Promise<void> => configureNodes(context, (setup) => ({ ...setup, workers: WORKERS }));

const WITH_WORKERS: Pick<Variation, 'fakeOnly' | 'masks' | 'excludes' | 'proof'> = {
  // Only fake nodes can have workers: the lab starts real AISBF with its main.py, which runs a single process.
  fakeOnly: true,
  // This fault is invisible with several workers.
  masks: ['node-keeps-user-config'],
  // These faults cannot be injected, because verifying them needs every request to reach the same process.
  excludes: ['limit-counted-per-node', 'node-rate-limits', 'node-keeps-tokens', 'node-stale-user-config'],
  proof: {
    async run({ lab }) {
      const counts = await Promise.all(lab.internals.cluster.current().nodes.map(countProcesses));
      return { inForce: counts.every((count) => count === WORKERS), seen: `processes by node: ${counts.join(', ')}` };
    },
  },
};

export const workers: VariationGroup = {
  title: 'Several workers',
  variations: [
    {
      ...WITH_WORKERS,
      id: 'two-workers',
      title: 'each node runs two workers, as with `WEB_CONCURRENCY=2`',
      // The cluster file does not declare the workers, so the diagnosis must give this warning.
      requiredWarning: 'node-has-several-processes',
      apply: startWorkers,
    },
    {
      ...WITH_WORKERS,
      id: 'two-workers-declared',
      title: 'each node runs two workers, declared with `workers: 2`',
      apply(context) {
        declareNodes(context, () => ({ workers: WORKERS }));
        return startWorkers(context);
      },
    },
  ],
};
