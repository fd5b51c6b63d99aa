import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging } from '../../../engine/judging.js';
import { predatesRevision } from '../../../record/probe-revision.js';
import { mayRequestDashboard, proveByDashboardLog } from './dashboard-log.js';
import type { DatabaseResult } from './kind.js';
import { chatWithMember } from './member-chat.js';
import { proveByUsageRow } from './usage-proof.js';

/**
 * Decides whether a node uses the declared database, by a row that the node writes itself. Returns undefined if the run may not cause one.
 * Up to three requests are tried:
 * 1. A chat on a declared route that leads directly to a provider must leave a usage row.
 * 2. A request for a dashboard page must leave a marked log row. It also follows a pass, because the usage row may be an application's.
 * 3. If neither is possible, a direct chat with the model behind a rotation or autoselect must leave a usage row.
 *
 * @example A chat through `aisbf-3` adds 2 usage rows, because an application uses the same token. That decides nothing, so a dashboard
 * page is requested. Its log row appears in MySQL, and the node passes.
 */
export function* proveByWrittenRow(ctx: CheckContext, node: string): Judging<DatabaseResult | undefined> {
  // This is undefined if no route leads directly to a provider, or if chats are not allowed.
  const ofDirectChat = yield* proveByUsageRow(ctx, node);
  const hasPromptRow = ofDirectChat?.status === 'pass' && ofDirectChat.data.isRowLate !== true;
  const isFinal = ofDirectChat?.status === 'fail' || (hasPromptRow && predatesRevision(ctx, 9));
  if (isFinal || !mayRequestDashboard(ctx)) return ofDirectChat;

  const ofDashboard = yield* proveByDashboardLog(ctx, node);
  if (hasPromptRow && ofDashboard.status === 'pass') return ofDirectChat;
  // `data.visit` is set only if the dashboard does not respond, or if its log table cannot be read.
  const isDashboardUsable = ofDashboard.data.visit === undefined;
  if (isDashboardUsable) return ofDashboard;
  // Step 3 only replaces a missing direct route. If there is one, its result stands.
  if (ofDirectChat !== undefined) return ofDirectChat;

  const ofMemberChat = yield* proveByMemberChat(ctx, node);
  // The dashboard's result says what to add to the cluster file, so it stays unless the chat showed something.
  return ofMemberChat ?? ofDashboard;
}

/** Returns undefined unless the chat passes the node, fails it, or shows that this run reads from a lagging replica. */
function* proveByMemberChat(ctx: CheckContext, node: string): Judging<DatabaseResult | undefined> {
  const chat = yield* attempt(chatWithMember(ctx, node));
  // The route's chat could not be sent, or its response did not show which model (member) served it.
  if (chat.kind === 'ended' || chat.value === undefined) return undefined;
  const result = yield* proveByUsageRow(ctx, node, chat.value);
  const isDecided = result?.status === 'pass' || result?.status === 'fail';
  const isReplicaLagging = result?.data.because === 'replica-lags';
  return isDecided || isReplicaLagging ? result : undefined;
}
