import type { CheckContext } from '../../engine/check.js';
import type { Judging, Responses } from '../../engine/judging.js';
import { isEffectAllowed } from '../../engine/nodes.js';

/** However long the load took, this much time is needed to see a component that pauses every few seconds. */
const MIN_WINDOW_MS = 5000;
export const MAX_CONFIRMATION_ROUNDS = 60;

export const lastResponseMs = (responses: Responses): number =>
  [...responses.all()].reduce((latest, { atMs, durationMs }) => Math.max(latest, atMs + durationMs), 0);

/** Returns when the window of all watchers closes. The scheduler opens it after the load. A run without chats has none. */
export function windowEndMs(ctx: CheckContext, openedMs: number): number {
  const { observeMs } = ctx.cluster.limits;
  return isEffectAllowed(ctx, 'spends') ? Math.max(observeMs, openedMs + Math.min(MIN_WINDOW_MS, observeMs / 2)) : 0;
}

/** What a round showed: a proof, a late or a timely suspect, or that further rounds are of no use. */
export type RoundResult<T> = { readonly proof: T } | 'late' | 'on-time' | 'give-up';

/** Probes a suspect beside its controls until a round has a proof, or the suspect has been on time for `quietRounds`. */
export function* confirmSuspect<T>(quietRounds: number, sendRound: (round: number) => Judging<RoundResult<T>>): Judging<T | undefined> {
  let lastLateRound = 0;
  for (let round = 0; round < MAX_CONFIRMATION_ROUNDS && round - lastLateRound < quietRounds; round += 1) {
    const result = yield* sendRound(round);
    if (typeof result === 'object') return result.proof;
    if (result === 'give-up') break;
    if (result === 'late') lastLateRound = round;
  }
  return undefined;
}
