import type { FaultId } from 'aisbf-check/lab';
import { findKey } from 'es-toolkit';

/** The faults that may leave `gate --quick --allow spends` green with README's cluster file, by reason. Each was seen to do so. */
const GREEN_GATES: Readonly<Record<string, readonly FaultId[]>> = {
  'The spec passes, and the gate only warns.': [
    'node-certificate-expires-soon',
    'node-other-provider-setting',
    'cache-left-at-sqlite',
    'node-short-ttl',
    'redis-full',
    'redis-read-only',
    'redis-lacks-replicas',
    'redis-cannot-save',
    'provider-down-covered',
  ],
  'It takes the stage watch, which a quick gate leaves out.': [
    'node-slow-to-connect',
    'node-responds-late',
    'node-pauses',
    'node-narrow-link',
    'node-worker-on-sqlite',
    'balancer-misses-node',
    'balancer-keeps-stale-connections',
    'balancer-slow',
    'mysql-slow',
    'mysql-stalls',
    'redis-evicts',
    'redis-stalls',
  ],
  'It takes the stage audit, which a quick gate leaves out.': [
    'balancer-buffers-streams',
    'balancer-cuts-streams',
    'node-buffers-streams',
    'node-cuts-streams',
    'balancer-adds-cors-header',
    'balancer-keeps-responses',
    'balancer-limits-request-size',
    'node-limits-request-size',
    'node-keeps-user-config',
    'node-own-session-secret',
    'node-mixes-answers',
    'node-keeps-tokens',
    'limit-counted-per-node',
  ],
  "It takes a user's own providers or routes, which the file does not declare.": [
    'balancer-repeats-chats',
    'node-stale-user-config',
    'same-id-two-tenants',
  ],
  'The spec has no limit of latency or cost.': ['provider-slow', 'provider-too-expensive'],
  'A quick gate may end before the fault shows.': ['firewall-bans-clients', 'node-restarts', 'redis-emptied'],
};

export const whyGateMayPass = (fault: string): string | undefined => findKey(GREEN_GATES, (faults) => faults.some((id) => id === fault));

/** No fault excuses a gate that crashed or was inconclusive. */
export function unmetByGate(fault: string, exitCode: number | undefined): readonly string[] {
  const isExpected = exitCode === 1 || (exitCode === 0 && whyGateMayPass(fault) !== undefined);
  return isExpected ? [] : [`the gate exits with 1 instead of ${exitCode ?? 'being killed'}`];
}
