import { sendAndJudgeChat } from '../../../engine/chat/judge-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { stepResultsOf } from '../../../engine/outcomes.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Outcome } from '../../../model/observation.js';
import { type DatabaseResult, decidedBy } from './kind.js';
import { lagResult, possibleLag, rowWaitMs } from './replica.js';
import { type UsageProbe, usageProbe, usageRowsAdded } from './usage-probe.js';
import type { CountedChat } from './usage-rows.js';

/** A node writes the usage row before it responds. So a row that appears more than this long after the response was delayed on its way. */
const LATE_ROW_MS = 500;

/**
 * Decides whether a node uses the declared database, by the usage row that AISBF writes for each chat of a user. The rows of that user's
 * token are counted before and after one chat. Returns undefined if no such chat may be sent.
 *
 * @param countedChat the user and model to use, in place of those of a declared route
 * @example `alice` has 7 rows before her chat through `aisbf-3`. With 8 afterwards, the node passes. With 7, it fails with
 * `usage-not-written`. With 9, another client used her token, and the result is inconclusive.
 */
export function* proveByUsageRow(ctx: CheckContext, node: string, countedChat?: CountedChat): Judging<DatabaseResult | undefined> {
  const usage = usageProbe(ctx, node, { withinMs: rowWaitMs(ctx), countedChat });
  if (usage === undefined) return undefined;
  const { outcome } = yield* observe(usage.countingProbe);
  const didProbeRun = stepResultsOf(outcome) !== undefined;
  if (!didProbeRun) return withoutResponse(usage.countingProbe, outcome);
  const chatProblem = yield* whyChatDidNotComplete(ctx, usage);
  if (chatProblem !== undefined) return chatProblem;
  return yield* judgeAddedRows(ctx, node, usage, outcome);
}

const evidenceOf = ({ chat, countingProbe }: UsageProbe): readonly string[] => [chat.key, countingProbe.key];

/** Only a completed chat leaves a row. Returns undefined if the chat completed, and otherwise the result to report. */
function* whyChatDidNotComplete(ctx: CheckContext, usage: UsageProbe): Judging<DatabaseResult | undefined> {
  // The counting probe has already sent the chat, so this call only judges the recorded response.
  const chatResult = yield* sendAndJudgeChat(ctx, usage.chat);
  if (chatResult.status === 'pass') return undefined;
  // A chat that got no response, or was skipped, keeps its own result. An error response says nothing about the database.
  if (chatResult.code === 'no-answer' || chatResult.status === 'not-evaluated') return chatResult;
  const reason = `the chat that should leave a row did not complete: ${chatResult.reason}`;
  return unknown('inconclusive', reason, evidenceOf(usage), { chat: chatResult.code });
}

function* judgeAddedRows(ctx: CheckContext, node: string, usage: UsageProbe, outcome: Outcome): Judging<DatabaseResult> {
  const evidence = evidenceOf(usage);
  const addedRows = usageRowsAdded(outcome);
  if (addedRows === undefined) return unknown('store-unreachable', 'the usage rows could not be counted', evidence, decidedBy('usage-row'));
  const data = { ...decidedBy('usage-row'), risen: addedRows };
  if (addedRows === 1) {
    const lateness = isRowLate(ctx, outcome) ? { isRowLate: true } : {};
    return pass(`a chat through ${node} left its usage row in the declared database`, evidence, { ...data, ...lateness });
  }
  if (addedRows === 0) {
    // If this run reads from a replica, the row may still be on its way.
    const lag = yield* possibleLag(ctx, usage.countingProbe.key);
    if (lag !== undefined) return lagResult(lag, rowWaitMs(ctx));
    return fail('usage-not-written', `a chat through ${node} left no usage row in the declared database`, evidence, data);
  }
  return unknown('inconclusive', `the usage rows rose by ${addedRows} for one chat`, evidence, {
    ...data,
    because: 'others-used-the-token',
  });
}

/** A late row may be that of an earlier chat through another node, so the caller reports the second proof. */
function isRowLate(ctx: CheckContext, outcome: Outcome): boolean {
  // `legacyReads` is set while replaying a run of an older version of this tool, which never tried that second proof.
  if (ctx.legacyReads) return false;
  const waitedMs = stepResultsOf(outcome)?.after[0]?.waitedMs ?? 0;
  return waitedMs > LATE_ROW_MS;
}
