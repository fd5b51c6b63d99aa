import type { CheckContext } from '../../../engine/check.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { chatRequest, directProvidersOf } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import type { Outcome } from '../../../model/observation.js';
import type { BracketRequest, HttpRequest } from '../../../model/probe-request.js';
import { sqlCountOf } from './canary-row.js';
import { chatThatWritesUsage, usageCountRequest } from './usage-rows.js';

export interface UsageProbe {
  readonly chat: HttpRequest;
  readonly bracket: BracketRequest;
}

/**
 * Builds a probe that counts a token's usage rows, sends a chat, and waits for the count to rise by 1. A node writes one usage row to MySQL
 * for each chat. Returns undefined if no suitable chat may be sent.
 * The label `nth` keeps other checks from sharing the chat, because a chat that was already sent would write no new row.
 */
export function usageProbe(
  ctx: CheckContext,
  node: string,
  { nth = 'usage', withinMs = 5000, countedChat = chatThatWritesUsage(ctx) } = {},
): UsageProbe | undefined {
  if (countedChat === undefined || !isEffectAllowed(ctx, 'spends')) return undefined;
  const { identity, model } = countedChat;
  const chat = chatRequest(ctx, { to: toNode(node), identity, model, providers: directProvidersOf(model, identity), nth });
  if (chat === undefined) return undefined;
  const countQuery = usageCountRequest(countedChat, node);
  const bracket = bracketRequest({
    title: `usage rows of ${identity.id} around a chat through ${node}`,
    effect: 'spends',
    factors: chat.factors,
    before: [countQuery],
    stimuli: [chat],
    after: [{ read: countQuery, until: { kind: 'risen-by', column: 'n', by: 1 }, withinMs }],
  });
  return { chat, bracket };
}

export const rowsBefore = (outcome: Outcome): number | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'bracket' ? sqlCountOf(outcome.answer.before[0]) : undefined;

export function usageRowsAdded(outcome: Outcome): number | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const [before, after] = [rowsBefore(outcome), sqlCountOf(outcome.answer.after[0]?.outcome)];
  return before === undefined || after === undefined ? undefined : after - before;
}
