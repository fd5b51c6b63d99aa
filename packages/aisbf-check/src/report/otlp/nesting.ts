import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** Returns the keys of the requests inside a composite probe (a bracket or a convergence), and no keys for any other probe. */
function innerKeysOf(request: ProbeRequest): readonly string[] {
  if (request.kind === 'bracket') return request.stimuli.map(({ key }) => key);
  if (request.kind !== 'convergence') return [];
  const { setup, changes, teardown, afterwards } = request;
  const watched = changes.flatMap(({ make, watchers }) => [make, ...watchers.flatMap(({ first = [], ask: send }) => [...first, send])]);
  return [...setup, ...watched, ...teardown, ...afterwards].map(({ key }) => key);
}

const endOf = ({ atMs, durationMs }: Observation): number => atMs + durationMs;

/**
 * Maps each request to the composite probe that sent it, such as one that inserts a canary row and then queries every node. The request must fall
 * within that probe's time, because a probe may also reuse an earlier response.
 */
export function outerProbes(observations: readonly Observation[]): ReadonlyMap<Observation, Observation> {
  const outerByKey = new Map<string, Observation[]>();
  for (const outer of observations) {
    for (const key of innerKeysOf(outer.question)) outerByKey.set(key, [...(outerByKey.get(key) ?? []), outer]);
  }
  return new Map(
    observations.flatMap((inner) => {
      const outer = outerByKey
        .get(inner.question.key)
        ?.find((candidate) => candidate.atMs <= inner.atMs && endOf(inner) <= endOf(candidate));
      return outer === undefined ? [] : [[inner, outer] as const];
    }),
  );
}
