import { type Check, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { noRequests } from '../../cost-estimates.js';
import { SLOW_WRITE_CHATS } from '../../watch/database-state/slow-writes.js';
import { judgeSpeed, MAX_LOGINS, MAX_READINGS } from '../../watch/database-state/speed.js';
import { STALL_REQUESTS } from '../../watch/database-state/stalls.js';
import { judgeConnections } from './connections.js';
import type { DatabaseStateKind } from './kind.js';
import { judgeLocks } from './locks.js';
import { maxUsageChats } from './lost-usage.js';
import { maxTableRequests } from './tables.js';
import { judgeWritable } from './writable.js';

const CHECK = 'database-state';
/** An upper bound of the number of tables that the checks read. */
const MAX_TABLES = 8;

const MAX_REQUESTS_BY_PART = {
  connections: 3,
  locks: 4 + MAX_TABLES,
  writable: 4,
  speed: MAX_READINGS + MAX_LOGINS + STALL_REQUESTS,
} as const;

const isPart = (part: string | undefined): part is keyof typeof MAX_REQUESTS_BY_PART =>
  part !== undefined && Object.hasOwn(MAX_REQUESTS_BY_PART, part);

export const databaseState: Check<DatabaseStateKind> = defineCheck({
  id: CHECK,
  title: 'the shared database accepts connections, reads and writes without delay',
  layer: 'database',
  severity: 'error',
  version: 1,
  stage: ({ part }) => (part === 'speed' ? 'watch' : 'verify'),
  usualCost: noRequests,
  notApplicable: (ctx) => (ctx.cluster.mysql === undefined ? missingSettingReason('mysql') : undefined),
  needs: () => [[]],
  cells: () => Object.keys(MAX_REQUESTS_BY_PART).map((part) => ({ check: CHECK, part })),
  worstCase({ part }, ctx) {
    if (part === 'speed' && isEffectAllowed(ctx, 'spends'))
      return { requests: MAX_REQUESTS_BY_PART[part] + 2 * SLOW_WRITE_CHATS, completions: SLOW_WRITE_CHATS };
    if (part !== 'writable') return { requests: isPart(part) ? MAX_REQUESTS_BY_PART[part] : 0, completions: 0 };
    const completions = maxUsageChats(ctx);
    // Each chat takes 3 requests: a count of the usage rows, the chat, and another count. One final count may follow the last chat.
    const usageRequests = 3 * completions + Math.min(1, completions);
    return { requests: MAX_REQUESTS_BY_PART[part] + maxTableRequests(ctx) + usageRequests, completions };
  },
  judge({ part }, ctx) {
    if (part === 'connections') return judgeConnections();
    if (part === 'locks') return judgeLocks();
    return part === 'writable' ? judgeWritable(ctx) : judgeSpeed(ctx);
  },
});
