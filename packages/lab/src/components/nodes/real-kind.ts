import { startChild } from '../../processes/child.js';
import { send } from '../../support/send.js';
import type { NodeKind, NodeStart } from './node-kind.js';
import { findInstallation, type Installation } from './released/installation.js';
import { containerLaunchCommand, type LaunchOptions, localLaunchCommand } from './released/launch.js';
import { cachedTables, dumpFirstStart } from './released/tables.js';

/** Starting 3 nodes at once on 2 busy cores takes up to 50 s. */
const READY_TIMEOUT_MS = 150_000;

interface RealKindOptions extends LaunchOptions {
  /** A team's own Python environment with AISBF. */
  readonly python?: string | undefined;
}

function requireInstallation(node: Pick<NodeStart, 'id' | 'release'>, python?: string): Installation {
  const found = findInstallation(node.release, python);
  if (typeof found === 'string') throw new Error(`Failed to start ${node.id}: ${found}.`);
  return found;
}

async function startLocalNode(node: NodeStart, options: RealKindOptions) {
  return startChild({
    ...(await localLaunchCommand(node, requireInstallation(node, options.python), options)),
    name: node.id,
    watchdog: node.watchdog,
    ready: async () => (await send(`http://127.0.0.1:${node.port}/`, { timeoutMs: 5000 })).status === 200,
    readyTimeoutMs: READY_TIMEOUT_MS,
  });
}

export function realNodeKind(options: RealKindOptions = { repair: false }): NodeKind {
  const { python } = options;
  // A team's build can change without a new version, so its tables are not cached.
  const makeTables = python === undefined ? cachedTables : dumpFirstStart;
  return {
    name: 'real',
    async available({ contract, release }) {
      if (contract !== 'aisbf-0.99') return `no released AISBF keeps the contract ${contract}. Please use --node-kind fake`;
      const found = findInstallation(release, python);
      return typeof found === 'string' ? found : true;
    },
    // An unpatched release may be unable to create its tables in MySQL. So the tables always come from a patched node.
    tables: (spec, server, watchdog) =>
      makeTables({ spec, server, watchdog, start: (node) => startLocalNode(node, { python, repair: true }) }),
    start: (node) => startLocalNode(node, options),
    imageRole: 'aisbf',
    async contained(node) {
      requireInstallation(node);
      return { ...containerLaunchCommand(node, options), readyTimeoutMs: READY_TIMEOUT_MS };
    },
  };
}
