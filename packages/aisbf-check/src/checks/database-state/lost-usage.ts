import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail } from '../core/results.js';
import { countOf } from '../scenarios/canary-row.js';
import { chatResult } from '../scenarios/chat-result.js';
import { mayRepeat } from '../scenarios/repeated-reads.js';
import { risenBy, rowsBefore, usageProbe } from '../scenarios/usage-probe.js';
import { completionRoute, countedRoute, usageCount } from '../scenarios/usage-rows.js';
import type { DatabaseStateKind } from './kind.js';

/** With 3 rounds, random row loss looks like a single node's fault in about 1% of runs. */
const ROUNDS = 3;
/** The chats are sent sequentially, so larger clusters are skipped. */
const MAX_NODES = 8;
/** A short wait is enough, because the other usage rows of this run appeared immediately. */
const ROW_WAIT_MS = 1000;
/** This allows for replication lag as long as the time that a node may take to show a change. */
const REPLICA_LAG_MS = 5000;

function nodesToCount(ctx: CheckContext) {
  const nodes = probedNodes(ctx.cluster);
  return mayRepeat(ctx) && countedRoute(ctx) !== undefined && nodes.length > 1 && nodes.length <= MAX_NODES ? nodes : [];
}

/** Returns the maximum number of chats. The usage rows are counted before and after each one. */
export const maxUsageChats = (ctx: CheckContext): number => ROUNDS * nodesToCount(ctx).length;

interface ChatCount {
  readonly node: string;
  readonly key: string;
  readonly isLost: boolean;
  readonly rowsBefore: number | undefined;
}

function* sendCountedChats(ctx: CheckContext): Judging<readonly ChatCount[]> {
  const counted: ChatCount[] = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    for (const { id: node } of nodesToCount(ctx)) {
      const probe = usageProbe(ctx, node, { nth: `usage of ${round}`, withinMs: ROW_WAIT_MS });
      if (probe === undefined) return [];
      const { outcome } = yield* observe({ ...probe.bracket, isOptional: true });
      const newRows = risenBy(outcome);
      if (newRows === undefined || (yield* chatResult(ctx, probe.chat)).status !== 'pass') return [];
      counted.push({ node, key: probe.bracket.key, isLost: newRows === 0, rowsBefore: rowsBefore(outcome) });
    }
    if (!counted.some(({ isLost }) => isLost)) break;
  }
  return counted;
}

/** True if all rows appear after a while, which means that this tool reads from a lagging replica. */
function* cameLate(ctx: CheckContext, counted: readonly ChatCount[]): Judging<boolean> {
  const [route, before] = [completionRoute(ctx), counted[0]?.rowsBefore];
  if (route === undefined || before === undefined) return false;
  const { outcome } = yield* observe({ ...usageCount(route, 'after lost ones'), pauseMs: REPLICA_LAG_MS, isOptional: true });
  return (countOf(outcome) ?? 0) >= before + counted.length;
}

/**
 * Called when some usage rows of the run are missing, to find out whether one node loses them. A row does not name its node, so chats are
 * sent and counted one by one.
 */
export function* judgeLostUsage(ctx: CheckContext): Judging<TestResult<DatabaseStateKind> | undefined> {
  const counted = yield* sendCountedChats(ctx);
  const lost = counted.filter(({ isLost }) => isLost);
  const [first, second] = lost;
  if (first === undefined || second === undefined || lost.length === counted.length || (yield* cameLate(ctx, counted))) return undefined;
  const [evidence, tables] = [lost.map(({ key }) => key), ['user_token_usage']];
  if (counted.some(({ node, isLost }) => isLost !== (node === first.node)))
    return fail('usage-lost', `${lost.length} of ${counted.length} completed chats left no usage row`, evidence, {
      tables,
      failurePattern: 'some',
    });
  const reason = `${lost.length} chats through ${first.node} completed and left no usage row; each of ${counted.length - lost.length} through other nodes left one`;
  return fail('usage-lost', reason, evidence, { tables, faultyNode: first.node, failurePattern: 'by-kind' });
}
