import type { Outcome } from '../../model/observation.js';
import type { BracketRequest, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { isEffectAllowed } from '../core/nodes.js';
import { bracketRequest } from '../probes/bracket.js';
import { chatRequest, directProvidersOf } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { sqlCountOf } from './canary-row.js';
import { chatThatWritesUsage, usageCountRequest } from './usage-rows.js';

/** A chat, and the "bracket" around it: a compound probe that reads the database before and after it sends the chat. */
export interface UsageProbe {
  readonly chat: HttpRequest;
  readonly bracket: BracketRequest;
}

/**
 * Builds a probe that counts a token's usage rows, sends a chat, and waits for the count to rise by 1. The chat is not shared with other
 * checks, because a chat that was already sent would write no new row. Returns undefined if no such chat may be sent.
 * `nth` is the label that keeps the chat apart from those of other checks.
 */
export function usageProbe(ctx: CheckContext, node: string, { nth = 'usage', withinMs = 5000 } = {}): UsageProbe | undefined {
  const route = isEffectAllowed(ctx, 'spends') ? chatThatWritesUsage(ctx) : undefined;
  if (route === undefined) return undefined;
  const { identity, model } = route;
  const chat = chatRequest(ctx, { to: toNode(node), identity, model, providers: directProvidersOf(model, identity), nth });
  if (chat === undefined) return undefined;
  const count = usageCountRequest(route, node);
  const bracket = bracketRequest({
    title: `usage rows of ${identity.id} around a chat through ${node}`,
    effect: 'spends',
    factors: chat.factors,
    before: [count],
    stimuli: [chat],
    after: [{ read: count, until: { kind: 'risen-by', column: 'n', by: 1 }, withinMs }],
  });
  return { chat, bracket };
}

/** Returns the number of rows before the chat, or undefined if they could not be counted. */
export const rowsBefore = (outcome: Outcome): number | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'bracket' ? sqlCountOf(outcome.answer.before[0]) : undefined;

/** Returns the number of rows that the chat added, or undefined if they could not be counted. */
export function usageRowsAdded(outcome: Outcome): number | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const [before, after] = [rowsBefore(outcome), sqlCountOf(outcome.answer.after[0]?.outcome)];
  return before === undefined || after === undefined ? undefined : after - before;
}
