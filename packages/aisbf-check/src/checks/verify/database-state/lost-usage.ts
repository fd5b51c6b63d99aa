import { sendAndJudgeChat } from '../../../engine/chat/judge-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { sqlCountOf } from '../../../engine/outcomes.js';
import { fail } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { mayRepeatReads } from '../../watch/repeated-reads.js';
import { rowsBefore, usageProbe, usageRowsAdded } from '../shared-database/usage-probe.js';
import { chatForUsageCounting, chatThatWritesUsage, usageCountRequest } from '../shared-database/usage-rows.js';
import type { DatabaseStateKind } from './kind.js';

/** Each round sends one chat to every node. With 3 rounds, random row loss looks like a single node's fault in only about 1% of runs. */
const ROUNDS = 3;
/** The chats are sent sequentially, so larger clusters are skipped. */
const MAX_NODES = 8;
/** A short wait is enough, because the other usage rows of this run appeared immediately. */
const ROW_WAIT_MS = 1000;
/** How long to wait for a lagging replica. Nodes get the same time to show a change. */
const REPLICA_LAG_MS = 5000;

/** Returns the nodes to send chats to, or none if extra chats are not possible or could not single out a node. */
function nodesToTest(ctx: CheckContext) {
  const nodes = probedNodes(ctx.cluster);
  const canCountChats = mayRepeatReads(ctx) && chatForUsageCounting(ctx) !== undefined;
  return canCountChats && nodes.length > 1 && nodes.length <= MAX_NODES ? nodes : [];
}

export const maxUsageChats = (ctx: CheckContext): number => ROUNDS * nodesToTest(ctx).length;

interface ChatCount {
  readonly node: string;
  readonly key: string;
  readonly isLost: boolean;
  readonly rowsBefore: number | undefined;
}

/** Sends rounds of chats, and stops early if no row is lost. Returns an empty list if a chat fails or its rows cannot be counted. */
function* sendCountedChats(ctx: CheckContext): Judging<readonly ChatCount[]> {
  const counted: ChatCount[] = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    for (const { id: node } of nodesToTest(ctx)) {
      const probe = usageProbe(ctx, node, { nth: `usage of ${round}`, withinMs: ROW_WAIT_MS });
      if (probe === undefined) return [];
      const { outcome } = yield* observe({ ...probe.countingProbe, isOptional: true });
      const newRows = usageRowsAdded(outcome);
      if (newRows === undefined) return [];
      const chatOutcome = yield* sendAndJudgeChat(ctx, probe.chat);
      if (chatOutcome.status !== 'pass') return [];
      counted.push({ node, key: probe.countingProbe.key, isLost: newRows === 0, rowsBefore: rowsBefore(outcome) });
    }
    if (!counted.some(({ isLost }) => isLost)) break;
  }
  return counted;
}

/** True if all rows appear after a while, which means that this tool reads from a lagging replica. */
function* didRowsAppearLate(ctx: CheckContext, counted: readonly ChatCount[]): Judging<boolean> {
  const [route, before] = [chatThatWritesUsage(ctx), counted[0]?.rowsBefore];
  if (route === undefined || before === undefined) return false;
  const { outcome } = yield* observe({ ...usageCountRequest(route, 'after lost ones'), pauseMs: REPLICA_LAG_MS, isOptional: true });
  return (sqlCountOf(outcome) ?? 0) >= before + counted.length;
}

/**
 * Called when some usage rows of the run are missing, to find out whether one node loses them. A row does not name its node, so chats are
 * sent and counted one by one.
 */
export function* judgeLostUsage(ctx: CheckContext): Judging<TestResult<DatabaseStateKind> | undefined> {
  const counted = yield* sendCountedChats(ctx);
  const lost = counted.filter(({ isLost }) => isLost);
  const [firstLost] = lost;
  // A single lost row may be chance. If all rows are lost, the counts cannot distinguish the nodes.
  if (firstLost === undefined || lost.length < 2 || lost.length === counted.length) return undefined;
  if (yield* didRowsAppearLate(ctx, counted)) return undefined;
  const evidence = lost.map(({ key }) => key);
  const tables = ['user_token_usage'];
  const isOneNodeAtFault = counted.every(({ node, isLost }) => (node === firstLost.node ? isLost : !isLost));
  if (!isOneNodeAtFault)
    return fail('usage-lost', `${lost.length} of ${counted.length} completed chats left no usage row`, evidence, {
      tables,
      failurePattern: 'some',
    });
  const reason = `${lost.length} chats through ${firstLost.node} completed and left no usage row; each of ${counted.length - lost.length} through other nodes left one`;
  return fail('usage-lost', reason, evidence, { tables, faultyNode: firstLost.node, failurePattern: 'by-kind' });
}
