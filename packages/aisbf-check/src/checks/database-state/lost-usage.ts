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

/** A MySQL that loses some rows takes all of one node and none of the others in about one run of a hundred. */
const TIMES = 3;
/** The chats go one after the other. */
const MAX_NODES = 8;
/** Other rows of this run were there at once. */
const WITHIN_MS = 1000;
/** As long as a node may take to show a change. */
const LAG_MS = 5000;

function nodesOf(ctx: CheckContext) {
  const nodes = probedNodes(ctx.cluster);
  return mayRepeat(ctx) && countedRoute(ctx) !== undefined && nodes.length > 1 && nodes.length <= MAX_NODES ? nodes : [];
}

/** The most chats that it takes, each between two counts. */
export const mostUsageChats = (ctx: CheckContext): number => TIMES * nodesOf(ctx).length;

interface Counted {
  readonly node: string;
  readonly key: string;
  readonly isLost: boolean;
  readonly rowsBefore: number | undefined;
}

function* countedChats(ctx: CheckContext): Judging<readonly Counted[]> {
  const counted: Counted[] = [];
  for (let time = 1; time <= TIMES; time += 1) {
    for (const { id: node } of nodesOf(ctx)) {
      const probe = usageProbe(ctx, node, { nth: `usage of ${time}`, withinMs: WITHIN_MS });
      if (probe === undefined) return [];
      const { outcome } = yield* observe({ ...probe.bracket, isOptional: true });
      const risen = risenBy(outcome);
      if (risen === undefined || (yield* chatResult(ctx, probe.chat)).status !== 'pass') return [];
      counted.push({ node, key: probe.bracket.key, isLost: risen === 0, rowsBefore: rowsBefore(outcome) });
    }
    if (!counted.some(({ isLost }) => isLost)) break;
  }
  return counted;
}

/** Whether all rows are there a while later: the address that is read lags behind the one that nodes write to. */
function* cameLate(ctx: CheckContext, counted: readonly Counted[]): Judging<boolean> {
  const [way, before] = [completionRoute(ctx), counted[0]?.rowsBefore];
  if (way === undefined || before === undefined) return false;
  const { outcome } = yield* observe({ ...usageCount(way, 'after lost ones'), pauseMs: LAG_MS, isOptional: true });
  return (countOf(outcome) ?? 0) >= before + counted.length;
}

/** Where a part of the run's usage rows is missing: whether they are those of one node. A row does not say who wrote it, so chats are counted one by one. */
export function* judgeLostUsage(ctx: CheckContext): Judging<TestResult<DatabaseStateKind> | undefined> {
  const counted = yield* countedChats(ctx);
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
