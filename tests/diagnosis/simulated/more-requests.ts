import { CASE_COMPARISON_OPTIONS } from '../../../packages/aisbf-check/src/diagnose/locate/cases/attribution.js';
import { observationsOf } from '../../../packages/aisbf-check/src/diagnose/locate/cases/observations.js';
import { informativeRequests } from '../../../packages/aisbf-check/src/diagnose/locate/next-requests.js';
import type { JudgedCase } from '../../../packages/aisbf-check/src/judge/run-view.js';
import { sendableTo, simulateRequest } from './cluster.js';
import { drawOne, type Random, shuffled } from './draw.js';
import type { Outcome } from './hidden-cause.js';
import { testCaseOf, testCasesOf } from './locate-world.js';
import { outcomeOf, type World } from './world.js';

/** The engine re-evaluates all outcomes after this many requests. */
const BATCH_SIZE = 8;

const observed = (cases: readonly JudgedCase[]) =>
  observationsOf(cases, () => ({ byCheck: [], byToken: [] })).map(({ observation }) => observation);

/** Adds the outcomes of `count` more requests to a world. The engine chooses them, and random ones fill up if too few are informative. */
export function withMoreRequests(world: World, count: number, random: Random): World {
  const sendable = shuffled(random, sendableTo(world.cluster));
  const outcomes: Outcome[] = [...world.outcomes];
  const candidates = observed(sendable.map((request) => testCaseOf(request, 1, 1)));
  for (let left = count; left > 0; left -= BATCH_SIZE) {
    const size = Math.min(left, BATCH_SIZE);
    const chosen = informativeRequests(observed(testCasesOf(outcomes)), candidates, CASE_COMPARISON_OPTIONS).slice(0, size);
    const requests = Array.from({ length: size }, (_, index) => sendable[chosen[index] ?? -1] ?? drawOne(random, sendable));
    for (const request of requests)
      outcomes.push(outcomeOf(world, simulateRequest(request, outcomes.length, random, world.cluster), random));
  }
  return { ...world, outcomes };
}
