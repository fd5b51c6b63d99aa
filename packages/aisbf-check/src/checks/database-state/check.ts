import { type Check, defineCheck } from '../core/check.js';
import { noneDeclared } from '../core/declare.js';
import { judgeConnections } from './connections.js';
import type { DatabaseStateKind } from './kind.js';
import { judgeLocks } from './locks.js';
import { mostUsageChats } from './lost-usage.js';
import { judgeSpeed, MAX_LOGINS, MAX_READINGS } from './speed.js';
import { STALL_REQUESTS } from './stalls.js';
import { tableRequests } from './tables.js';
import { judgeWritable } from './writable.js';

const CHECK = 'database-state';
/** Every table that the checks read. */
const MAX_TABLES = 8;

/** Its test cases, and the most that each can send. */
const PARTS = { connections: 3, locks: 4 + MAX_TABLES, writable: 4, speed: MAX_READINGS + MAX_LOGINS + STALL_REQUESTS } as const;

const isPart = (part: string | undefined): part is keyof typeof PARTS => part !== undefined && Object.hasOwn(PARTS, part);

export const databaseState: Check<DatabaseStateKind> = defineCheck({
  id: CHECK,
  title: 'the shared database accepts connections, reads and writes without delay',
  layer: 'database',
  severity: 'error',
  version: 1,
  notApplicable: (ctx) => (ctx.cluster.mysql === undefined ? noneDeclared('mysql') : undefined),
  needs: () => [[]],
  cells: () => Object.keys(PARTS).map((part) => ({ check: CHECK, part })),
  worstCase({ part }, ctx) {
    if (part !== 'writable') return { requests: isPart(part) ? PARTS[part] : 0, completions: 0 };
    const completions = mostUsageChats(ctx);
    return { requests: PARTS[part] + tableRequests(ctx) + 3 * completions + Math.min(1, completions), completions };
  },
  judge({ part }, ctx) {
    if (part === 'connections') return judgeConnections();
    if (part === 'locks') return judgeLocks();
    return part === 'writable' ? judgeWritable(ctx) : judgeSpeed(ctx);
  },
});
