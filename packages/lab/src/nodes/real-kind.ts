import { startChild } from '../process/child.js';
import { containerLaunchCommand, type LaunchOptions, localLaunchCommand } from '../real/launch.js';
import { installed } from '../real/places.js';
import { realTables } from '../real/tables.js';
import { send } from '../send.js';
import type { NodeKind, NodeStart } from './node-kind.js';

/** Starting 3 nodes at once on 2 busy cores takes up to 50 s. */
const READY_TIMEOUT_MS = 150_000;

/** @throws with how to install the node's release, if it is missing */
function assertInstalled(node: Pick<NodeStart, 'id' | 'release'>): void {
  const trueOrReason = installed(node.release);
  if (trueOrReason !== true) throw new Error(`Failed to start ${node.id}: ${trueOrReason}.`);
}

/** Starts a node as a local process. `warden` is the watchdog that kills the process when the lab ends. */
async function start(node: NodeStart, options: LaunchOptions) {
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
      // The other contract, `playbook`, is the documented behaviour, which only fake nodes have.
      if (contract !== 'aisbf-0.99') return `no released AISBF keeps the contract ${contract}. Please use --node-kind fake`;
      return installed(release);
    },
    // A release that cannot connect to MySQL creates no tables there, so the schema always comes from a patched node.
    tables: (spec, server, warden) => realTables({ spec, server, warden, start: (node) => start(node, { repair: true }) }),
    start: (node) => start(node, options),
    // In a container, the node runs in the image `aisbf`, and `contained` returns its command.
    imageRole: 'aisbf',
    async contained(node) {
      assertInstalled(node);
      return { ...containerLaunchCommand(node, options), readyTimeoutMs: READY_TIMEOUT_MS };
    },
  };
}
