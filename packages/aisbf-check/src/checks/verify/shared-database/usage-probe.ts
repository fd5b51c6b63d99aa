import type { CheckContext } from '../../../engine/check.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { sqlCountOf, stepResultsOf } from '../../../engine/outcomes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { chatRequest, directProvidersOf } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import type { Outcome } from '../../../model/observation.js';
import type { BracketRequest, HttpRequest } from '../../../model/probe-request.js';
import { type CountedChat, chatThatWritesUsage, usageCountRequest } from './usage-rows.js';

export interface UsageProbe {
  readonly chat: HttpRequest;
  /** The probe that sends the chat between two counts of the usage rows. */
  readonly countingProbe: BracketRequest;
}

interface UsageProbeOptions {
  /** A label that keeps other checks from sharing the chat. Equal requests are sent once, and a chat that is reused writes no new row. */
  readonly nth?: string;
  /** How long to wait for the row. */
  readonly withinMs?: number;
  /** The user and the model of the chat. By default they are chosen from the declared routes. */
  readonly countedChat?: CountedChat | undefined;
}

/**
 * Builds a probe that counts a token's usage rows, sends a chat, and waits for the count to rise by 1. A node writes one usage row to MySQL
 * for each chat. Returns undefined if no suitable chat may be sent.
 *
 * @example `alice` has 7 rows for the provider `alice-home`. After her chat through `aisbf-3`, MySQL is polled for up to 5 s until she has 8.
 */
export function usageProbe(
  ctx: CheckContext,
  node: string,
  { nth = 'usage', withinMs = 5000, countedChat = chatThatWritesUsage(ctx) }: UsageProbeOptions = {},
): UsageProbe | undefined {
  // `spends` is the permission to send chats, which cost money.
  if (countedChat === undefined || !isEffectAllowed(ctx, 'spends')) return undefined;
  const { identity, model } = countedChat;
  const chat = chatRequest(ctx, { to: toNode(node), identity, model, providers: directProvidersOf(model, identity), nth });
  if (chat === undefined) return undefined;
  const countQuery = usageCountRequest(countedChat, node);
  // A bracket is one probe whose steps run in this order: the reads `before`, the HTTP requests (`stimuli`), and the reads `after`.
  const countingProbe = bracketRequest({
    title: `usage rows of ${identity.id} around a chat through ${node}`,
    effect: 'spends',
    factors: chat.factors,
    before: [countQuery],
    stimuli: [chat],
    // The query returns the count in its column `n`.
    after: [{ read: countQuery, until: { kind: 'risen-by', column: 'n', by: 1 }, withinMs }],
  });
  return { chat, countingProbe };
}

/** Returns the number of usage rows before the chat, from the outcome of a counting probe. */
export const rowsBefore = (outcome: Outcome): number | undefined => sqlCountOf(stepResultsOf(outcome)?.before[0]);

/** Returns by how much the count rose, or undefined if one of the two counts failed. */
export function usageRowsAdded(outcome: Outcome): number | undefined {
  const before = rowsBefore(outcome);
  const after = sqlCountOf(stepResultsOf(outcome)?.after[0]?.outcome);
  if (before === undefined || after === undefined) return undefined;
  return after - before;
}
