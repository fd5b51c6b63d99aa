import type { Allowance, Effect } from '../../model/effect.js';
import type { Outcome, WithheldBecause } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** Returns the outcome of a probe that was not sent. */
export const withheld = (because: WithheldBecause, detail: string): Outcome => ({ kind: 'withheld', because, detail });

function effectsOf(request: ProbeRequest): ReadonlySet<Effect> {
  if (request.kind === 'convergence') {
    const { setup, changes, teardown, afterwards } = request;
    const watched = changes.flatMap(({ make, watchers }) => [make, ...watchers.flatMap(({ first = [], ask: send }) => [...first, send])]);
    return new Set([request.effect, ...[...setup, ...watched, ...teardown, ...afterwards].map((part) => part.effect)]);
  }
  if (request.kind !== 'bracket') return new Set([request.effect]);
  const reads = [...request.before, ...[...(request.meanwhile ?? []), ...request.after].map((step) => step.read)];
  const parts = [...request.setup, ...reads, ...request.stimuli, ...request.teardown];
  return new Set([request.effect, ...parts.map((part) => part.effect)]);
}

/** Returns a skipped outcome if the probe has a side effect that `--allow` does not permit, and otherwise undefined. */
export function forbiddenEffect(request: ProbeRequest, allow: readonly Allowance[]): Outcome | undefined {
  const missing = [...effectsOf(request)].filter((effect) => effect !== 'read' && !allow.includes(effect));
  if (missing.length === 0) return undefined;
  return withheld('effect-not-allowed', `${missing.join(' and ')} is not allowed; --allow ${missing.join(',')} allows it`);
}
