import type { Outcome } from '../../model/observation.js';
import type { BracketRequest, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { allowed } from '../core/nodes.js';
import { bracketRequest } from '../probes/bracket.js';
import { chatRequest, ownCandidates } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { countOf } from './canary-row.js';
import { completionRoute, usageCount } from './usage-rows.js';

export interface UsageProbe {
  readonly chat: HttpRequest;
  readonly bracket: BracketRequest;
}

/**
 * A chat of its own between two counts of its token's usage rows for that provider. The count must rise by exactly one, so the chat shares
 * no completion with other checks: one that was already asked would write no row.
 */
export function usageProbe(ctx: CheckContext, node: string, { nth = 'usage', withinMs = 5000 } = {}): UsageProbe | undefined {
  const way = allowed(ctx, 'spends') ? completionRoute(ctx) : undefined;
  if (way === undefined) return undefined;
  const { identity, model } = way;
  const chat = chatRequest(ctx, { to: toNode(node), identity, model, providers: ownCandidates(model, identity), nth });
  if (chat === undefined) return undefined;
  const count = usageCount(way, node);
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

/** The count before the chat; undefined where there is none. */
export const rowsBefore = (outcome: Outcome): number | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'bracket' ? countOf(outcome.answer.before[0]) : undefined;

/** By how many rows the count rose around the chat; undefined where they could not be counted. */
export function risenBy(outcome: Outcome): number | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const [before, after] = [rowsBefore(outcome), countOf(outcome.answer.after[0]?.outcome)];
  return before === undefined || after === undefined ? undefined : after - before;
}
