import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/*
 * Finds the parent span of each request in a trace. An observation is a recorded probe (its `question`) with its timing. Two kinds of
 * probe are composite: a "bracket" reads a store before and after some HTTP requests (its `stimuli`), and a "convergence" makes changes
 * and polls the nodes until they show them.
 */

/** Returns the keys of the requests inside a composite probe, and no keys for any other probe. */
function innerKeysOf(request: ProbeRequest): readonly string[] {
  if (request.kind === 'bracket') return request.stimuli.map(({ key }) => key);
  if (request.kind !== 'convergence') return [];
  const { setup, changes, teardown, afterwards } = request;
  const changeRequests = changes.flatMap(({ make: changeRequest, watchers }) => {
    const pollRequests = watchers.flatMap(({ first: preparations = [], ask: poll }) => [...preparations, poll]);
    return [changeRequest, ...pollRequests];
  });
  return [...setup, ...changeRequests, ...teardown, ...afterwards].map(({ key }) => key);
}

const endOf = ({ atMs, durationMs }: Observation): number => atMs + durationMs;

/**
 * Maps each request to the composite probe that sent it. The request must fall within that probe's time span, because a composite probe
 * may also reuse the response to an earlier request with the same key.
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
