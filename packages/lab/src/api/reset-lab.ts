import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { sum } from 'es-toolkit';
import { ensureStartedNodeReady } from '../components/nodes/ready.js';
import { clearResponseCaches, deleteRedisKeys } from '../faults/helpers/delete-redis-keys.js';
import { hasCooldown } from '../faults/helpers/provider-fault.js';
import type { FaultInjector } from './fault-injector.js';
import type { Lab } from './lab.js';
import type { LabNode } from './lab-parts.js';

/** Only this line of its log shows that a node has counted a failure. Some failures never reach a provider. */
const FAILURE_LINE = 'PROVIDER FAILURE RECORDED';
/** These keys hold cooldowns, and the pauses that a released node learns from 429, below any prefix. */
const PROVIDER_STATE_KEYS = ['*aisbf:provider_disabled:', '*aisbf:adaptive_rate_limiter:'];
/** A released node whose cache is not in Redis keeps the same in these files. */
const PROVIDER_STATE_FILES = ['cache.db', 'cache.db-wal', 'cache.db-shm', 'cache'];

const failuresAtLastReset = new WeakMap<Lab, number>();

async function countFailures(nodes: readonly LabNode[]): Promise<number> {
  return sum(await Promise.all(nodes.map((node) => node.countInLog(FAILURE_LINE))));
}

/** Every node stops, because each keeps its counts in memory, and also the cooldowns that it has read from Redis. */
async function stopAndForgetFailures(lab: Lab, nodes: readonly LabNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.stop()));
  for (const prefix of PROVIDER_STATE_KEYS) await deleteRedisKeys(lab, prefix);
  const files = nodes.flatMap(({ home }) => PROVIDER_STATE_FILES.map((name) => join(home, '.aisbf', name)));
  await Promise.all(files.map((file) => rm(file, { recursive: true, force: true })));
  failuresAtLastReset.set(lab, await countFailures(nodes));
}

/** A running node is thawed, in case a test has frozen it. */
async function restoreNode(lab: Lab, node: LabNode): Promise<void> {
  if (node.running()) return node.thaw();
  await node.restart();
  await ensureStartedNodeReady(lab, node);
}

export async function resetLab(lab: Lab, injector: FaultInjector): Promise<void> {
  const nodes = [...lab.nodes, lab.staging];
  await injector.revertAll();
  // A call to a provider that misbehaved may still be under way, and fail later.
  const providersMisbehaved = await lab.internals.providerSettings.restore();
  const hasNewFailures = (await countFailures(nodes)) !== (failuresAtLastReset.get(lab) ?? 0);
  if (providersMisbehaved || hasNewFailures || (await hasCooldown(lab))) await stopAndForgetFailures(lab, nodes);
  await Promise.all(nodes.map((node) => restoreNode(lab, node)));
  await clearResponseCaches(lab);
  for (const fault of lab.internals.startFaults) await injector.injectTargeted(fault);
  // This comes last, because restarting a node or injecting a fault may call a provider.
  await lab.internals.providerSettings.clearRequests();
}
