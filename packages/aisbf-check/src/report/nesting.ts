import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

function innerKeysOf(request: ProbeRequest): readonly string[] {
  if (request.kind === 'bracket') return request.stimuli.map(({ key }) => key);
  if (request.kind !== 'convergence') return [];
  const { setup, changes, teardown, afterwards } = request;
  const changeRequests = changes.flatMap(({ make, watchers }) => {
    const pollRequests = watchers.flatMap(({ first = [], ask }) => [...first, ask]);
    return [make, ...pollRequests];
  });
  return [...setup, ...changeRequests, ...teardown, ...afterwards].map(({ key }) => key);
}

const endOf = ({ atMs, durationMs }: Observation): number => atMs + durationMs;

/**
 * Maps each inner request to the composite (outer) request that sent it. A matching key is not enough, because a composite request may
 * reuse an earlier response. So the inner request must also lie within the time span of the outer request.
 */
export function outerProbes(observations: readonly Observation[]): ReadonlyMap<Observation, Observation> {
  const outerByKey = new Map<string, Observation[]>();
  for (const outer of observations) {
    for (const key of innerKeysOf(outer.question)) outerByKey.set(key, [...(outerByKey.get(key) ?? []), outer]);
  }
  const outerByInner = new Map<Observation, Observation>();
  for (const inner of observations) {
    const candidates = outerByKey.get(inner.question.key) ?? [];
    const outer = candidates.find((candidate) => candidate.atMs <= inner.atMs && endOf(inner) <= endOf(candidate));
    if (outer !== undefined) outerByInner.set(inner, outer);
  }
  return outerByInner;
}
