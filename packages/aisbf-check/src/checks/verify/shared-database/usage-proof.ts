import { sendAndJudgeChat } from '../../../engine/chat/chat-result.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { TestResult } from '../../../model/test-result.js';
import { rowWaitMs } from './dashboard-log.js';
import type { SharedDatabaseKind } from './kind.js';
import { lagResult, possibleLag } from './replica.js';
import { usageProbe, usageRowsAdded } from './usage-probe.js';
import type { CountedChat } from './usage-rows.js';

/** A node writes the row before it responds. */
const PROMPT_ROW_MS = 500;

/** Returns undefined if no user's chat may be sent. */
export function* proveByUsageRow(
  ctx: CheckContext,
  node: string,
  countedChat?: CountedChat,
): Judging<TestResult<SharedDatabaseKind> | undefined> {
  const probe = usageProbe(ctx, node, { withinMs: rowWaitMs(ctx), ...(countedChat && { countedChat }) });
  if (probe === undefined) return undefined;
  const { chat, bracket } = probe;
  const { outcome } = yield* observe(bracket);
  const noResponse = withoutResponse(bracket, outcome);
  if (noResponse !== undefined) return noResponse;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const completion = yield* sendAndJudgeChat(ctx, chat);
  const evidence = [chat.key, bracket.key];
  if (completion.code === 'no-answer' || completion.status === 'not-evaluated') return completion;
  if (completion.status !== 'pass')
    return unknown('inconclusive', `the chat that should leave a row did not complete: ${completion.reason}`, evidence, {
      chat: completion.code,
    });
  const risen = usageRowsAdded(outcome);
  if (risen === undefined) return unknown('store-unreachable', 'the usage rows could not be counted', evidence, { rung: 'spends' });
  const isRowLate = !ctx.legacyReads && (outcome.answer.after[0]?.waitedMs ?? 0) > PROMPT_ROW_MS;
  const data = { rung: 'spends' as const, risen, ...(risen === 1 && isRowLate && { isRowLate }) };
  if (risen === 1) return pass(`a chat through ${node} left its usage row in the declared database`, evidence, data);
  const lag = risen === 0 ? yield* possibleLag(ctx, bracket.key) : undefined;
  if (lag !== undefined) return lagResult(lag, rowWaitMs(ctx));
  if (risen === 0) return fail('usage-not-written', `a chat through ${node} left no usage row in the declared database`, evidence, data);
  return unknown('inconclusive', `the usage rows rose by ${risen} for one chat`, evidence, {
    ...data,
    because: 'others-used-the-token',
  });
}
