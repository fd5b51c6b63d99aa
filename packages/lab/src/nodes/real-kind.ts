import { startChild } from '../process/child.js';
import { containerLaunchCommand, type LaunchOptions, localLaunchCommand } from '../real/launch.js';
import { installed } from '../real/places.js';
import { realTables } from '../real/tables.js';
import { send } from '../send.js';
import type { NodeKind, NodeStart } from './node-kind.js';

/** Starting 3 nodes at once on 2 busy cores takes up to 50 s. */
const READY_TIMEOUT_MS = 150_000;

/** Throws if the node's release is not installed. The error says how to install it. */
function assertInstalled(node: Pick<NodeStart, 'id' | 'release'>): void {
  const trueOrReason = installed(node.release);
  if (trueOrReason !== true) throw new Error(`Failed to start ${node.id}: ${trueOrReason}.`);
}

/** Starts a node as a local process. `warden` is the watchdog that kills the process when the lab ends. */
async function startLocalNode(node: NodeStart, options: LaunchOptions) {
  assertInstalled(node);
  return startChild({
    ...(await localLaunchCommand(node, options)),
    name: node.id,
    warden: node.warden,
    ready: async () => (await send(`http://127.0.0.1:${node.port}/`, { timeoutMs: 5000 })).status === 200,
    readyTimeoutMs: READY_TIMEOUT_MS,
  });
}

/**
 * Returns how to start nodes of released AISBF from its Python package.
 * `repair` patches, in memory, the bug that keeps some releases from connecting to MySQL.
 */
export function realNodeKind(options: LaunchOptions = { repair: false }): NodeKind {
  return {
    name: 'real',
    async available({ contract, release }) {
      // A contract describes how nodes behave. Real nodes behave as `aisbf-0.99`; only fake nodes can follow the documentation instead.
      if (contract !== 'aisbf-0.99') return `no released AISBF keeps the contract ${contract}. Please use --node-kind fake`;
      return installed(release);
    },
    // An unpatched release may be unable to create its tables in MySQL. So the tables always come from a patched node.
    tables: (spec, server, warden) => realTables({ spec, server, warden, start: (node) => startLocalNode(node, { repair: true }) }),
    start: (node) => startLocalNode(node, options),
    // In a container, the node runs in the image `aisbf`, and `contained` returns its command.
    imageRole: 'aisbf',
    async contained(node) {
      assertInstalled(node);
      return { ...containerLaunchCommand(node, options), readyTimeoutMs: READY_TIMEOUT_MS };
    },
  };
}
