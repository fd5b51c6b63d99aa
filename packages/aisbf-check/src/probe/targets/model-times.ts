import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';

/** Learns how long the models take. A slow model is slow on every node, so one slow node does not count. */
export class ModelTimes {
  readonly #longestMsByCall = new Map<string, Map<string, number>>();

  record({ chat, step, to }: HttpRequest, outcome: Outcome, tookMs: number): void {
    if (chat === undefined || outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || outcome.answer.status !== 200) return;
    const call = `${chat.kind} ${chat.providers ?? chat.sentinel} ${step && chat.declared?.call}`;
    const byTarget = this.#longestMsByCall.get(call) ?? new Map<string, number>();
    const target = destinationName(to);
    if (to.kind === 'node' || byTarget.size === 0) byTarget.set(target, Math.max(tookMs, byTarget.get(target) ?? 0));
    this.#longestMsByCall.set(call, byTarget);
  }

  get slowestMs(): number {
    return Math.max(0, ...[...this.#longestMsByCall.values()].map((byTarget) => Math.min(...byTarget.values())));
  }
}
