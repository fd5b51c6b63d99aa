/** Ends the cooldowns, locks and failure counts of a lab, and the chats that could start new ones. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { sum } from 'es-toolkit';
import { hasFallenBack } from '../components/nodes/fallback.js';
import { deleteProviderLocks, hasProviderLock } from '../components/nodes/provider-locks.js';
import { deleteRedisKeys } from '../faults/helpers/delete-redis-keys.js';
import type { Lab } from '../model/lab.js';
import type { LabNode } from '../model/lab-parts.js';
import { PROVIDER_LIMITS } from '../team-files/aisbf-config/ignored-keys.js';
import { forgetInDashboard } from './forget-failures.js';

/** These lines of its log show that a node has counted a failure, or has locked a provider. Some failures never reach a provider. */
const FAILURE_LINES = ['PROVIDER FAILURE RECORDED', 'ALERT provider_needs_reauth'];
/** These lines show that a node remembers whose turn it is, or the choice of an autoselect. Failures change both. */
const CHOICE_LINES = ['Round-robin selection', 'AUTOSELECT MODEL SELECTION START'];
/** These keys hold cooldowns, and the pauses that a released node learns from 429, below any prefix. */
const PROVIDER_STATE_KEYS = ['*aisbf:provider_disabled:', '*aisbf:adaptive_rate_limiter:'];
/** A released node whose cache is not in Redis keeps the same in these files. */
const PROVIDER_STATE_FILES = ['cache.db', 'cache.db-wal', 'cache.db-shm', 'cache'];

export const countFailures = async (node: LabNode): Promise<number> =>
  sum(await Promise.all(FAILURE_LINES.map((line) => node.countInLog(line))));

/** A node counts the calls against a provider's limits in memory. */
export const hasProviderLimits = ({ setup }: LabNode): boolean =>
  Object.values(setup.current().providers).some((provider) => PROVIDER_LIMITS.some((key) => Number(provider[key]) > 0));

export const hasOpenChats = ({ wires }: LabNode): boolean => wires.client.openPosts.count + wires.balancer.openPosts.count > 0;

const isBusy = (node: LabNode): boolean => hasOpenChats(node) || node.egress.isInUse();

/** The dashboard of a released node would switch such a provider on again. */
async function hasSwitchedOffProvider({ nodeKind, mysql, spec }: Lab, node: LabNode): Promise<boolean> {
  if (nodeKind === 'fake') return false;
  const { schema } = spec.environments[node.spec.environment];
  return (await mysql.root(`SELECT 1 FROM \`${schema}\`.provider_manual_disabled LIMIT 1`)).length > 0;
}

/** Whether the node may hold state that its dashboard cannot clear. */
async function needsRestart(lab: Lab, node: LabNode): Promise<boolean> {
  const { aisbf, workers = 1 } = node.setup.current();
  if (!node.running() || isBusy(node) || hasProviderLimits(node)) return true;
  // A call to the dashboard reaches only one worker.
  if (workers > 1) return true;
  if (aisbf.response_cache.enabled && aisbf.response_cache.backend === 'memory') return true;
  // The admin's dashboard does not reach the cooldown of a user's own provider, so that must be in Redis.
  if (aisbf.cache.type !== 'redis' && lab.spec.identities.some(({ own }) => own !== undefined)) return true;
  const log = await node.logSinceStart();
  if (CHOICE_LINES.some((line) => log.includes(line))) return true;
  return (await hasProviderLock(node)) || (await hasFallenBack(lab, node)) || hasSwitchedOffProvider(lab, node);
}

/** @returns false if the dashboard has refused, or if a chat has come in between */
async function clearWhileRunning(lab: Lab, node: LabNode): Promise<boolean> {
  const failures = await countFailures(node);
  const isCleared = await forgetInDashboard(lab, node, Object.keys(node.setup.current().providers));
  return isCleared && !isBusy(node) && (await countFailures(node)) === failures;
}

async function stopAndClear(node: LabNode): Promise<void> {
  await node.stop();
  await Promise.all(PROVIDER_STATE_FILES.map((name) => rm(join(node.home, '.aisbf', name), { recursive: true, force: true })));
  await deleteProviderLocks(node);
}

async function deleteSharedState(lab: Lab): Promise<void> {
  for (const prefix of PROVIDER_STATE_KEYS) await deleteRedisKeys(lab, prefix);
}

/**
 * Clears every node, because each keeps its counts in memory, and also the cooldowns that it has read from Redis.
 * A node that needs a restart for that, or whose dashboard fails, is left stopped.
 */
export async function clearProviderState(lab: Lab, nodes: readonly LabNode[]): Promise<void> {
  await Promise.all(nodes.map(async (node) => (await needsRestart(lab, node).catch(() => true)) && stopAndClear(node)));
  await deleteSharedState(lab);
  const running = nodes.filter((node) => node.running());
  await Promise.all(running.map(async (node) => (await clearWhileRunning(lab, node).catch(() => false)) || stopAndClear(node)));
  // A chat that came in between may have shared a new cooldown.
  if (running.some((node) => !node.running())) await deleteSharedState(lab);
}
