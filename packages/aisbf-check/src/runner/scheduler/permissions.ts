import type { Allowance, Effect } from '../../model/effect.js';
import type { Outcome, WithheldBecause } from '../../model/observation.js';
import type { BracketRequest, ConvergenceRequest, ProbeRequest } from '../../model/probe-request.js';

export const withheldOutcome = (because: WithheldBecause, detail: string): Outcome => ({ kind: 'withheld', because, detail });

function stepsOfConvergence({ setup, changes, teardown, afterwards }: ConvergenceRequest): readonly ProbeRequest[] {
  const changeSteps = changes.flatMap(({ make, watchers }) => {
    const pollSteps = watchers.flatMap(({ first = [], ask }) => [...first, ask]);
    return [make, ...pollSteps];
  });
  return [...setup, ...changeSteps, ...teardown, ...afterwards];
}

function stepsOfBracket({ setup, before, meanwhile = [], after, stimuli, teardown }: BracketRequest): readonly ProbeRequest[] {
  const laterReads = [...meanwhile, ...after].map((step) => step.read);
  return [...setup, ...before, ...laterReads, ...stimuli, ...teardown];
}

function stepsOf(request: ProbeRequest): readonly ProbeRequest[] {
  if (request.kind === 'convergence') return stepsOfConvergence(request);
  return request.kind === 'bracket' ? stepsOfBracket(request) : [];
}

const effectsOf = (request: ProbeRequest): ReadonlySet<Effect> => new Set([request, ...stepsOf(request)].map(({ effect }) => effect));

export function skipIfEffectForbidden(request: ProbeRequest, allow: readonly Allowance[]): Outcome | undefined {
  const missing = [...effectsOf(request)].filter((effect) => effect !== 'read' && !allow.includes(effect));
  if (missing.length === 0) return undefined;
  return withheldOutcome(
    'effect-not-allowed',
    `${missing.join(' and ')} ${missing.length === 1 ? 'is' : 'are'} not allowed; run with --allow ${missing.join(',')}`,
  );
}
