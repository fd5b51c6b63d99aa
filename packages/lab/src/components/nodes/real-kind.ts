import { startChild } from '../../processes/child.js';
import { send } from '../../support/send.js';
import type { NodeKind, NodeStart } from './node-kind.js';
import { containerLaunchCommand, type LaunchOptions, localLaunchCommand } from './released/launch.js';
import { installed } from './released/places.js';
import { realTables } from './released/tables.js';

/** Starting 3 nodes at once on 2 busy cores takes up to 50 s. */
const READY_TIMEOUT_MS = 150_000;

function assertInstalled(node: Pick<NodeStart, 'id' | 'release'>): void {
  const trueOrReason = installed(node.release);
  if (trueOrReason !== true) throw new Error(`Failed to start ${node.id}: ${trueOrReason}.`);
}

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

export function realNodeKind(options: LaunchOptions = { repair: false }): NodeKind {
  return {
    name: 'real',
    async available({ contract, release }) {
      if (contract !== 'aisbf-0.99') return `no released AISBF keeps the contract ${contract}. Please use --node-kind fake`;
      return installed(release);
    },
    // An unpatched release may be unable to create its tables in MySQL. So the tables always come from a patched node.
    tables: (spec, server, warden) => realTables({ spec, server, warden, start: (node) => startLocalNode(node, { repair: true }) }),
    start: (node) => startLocalNode(node, options),
    imageRole: 'aisbf',
    async contained(node) {
      assertInstalled(node);
      return { ...containerLaunchCommand(node, options), readyTimeoutMs: READY_TIMEOUT_MS };
    },
  };
}
