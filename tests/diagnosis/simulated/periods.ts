import type { Level, Observation } from '../../../packages/aisbf-check/src/diagnose/locate/observation.js';

const MAX = 10;

/** How many periods there are to choose from: each k-th request, from the first, the second, ... k-th on. */
export const PERIODS = ((MAX + 2) * (MAX - 1)) / 2;

/** Fewer requests show no period. */
const MIN_REQUESTS = 20;
const MIN_IN_PERIOD = 5;
/** Where each k-th request fails, hardly one of them passes. */
const MIN_RATE = 0.85;
const MAX_KEPT = 5;

interface Period {
  readonly length: number;
  readonly first: number;
  /** How much more likely the failures are with it than without (natural logarithm). */
  readonly gain: number;
}

/** The log-likelihood of so many failures at their own rate. */
function logLikelihood(failed: number, all: number): number {
  const passed = all - failed;
  return (failed === 0 ? 0 : failed * Math.log(failed / all)) + (passed === 0 ? 0 : passed * Math.log(passed / all));
}

function periodsIn(failed: readonly boolean[]): readonly Period[] {
  const all = failed.length;
  const red = failed.filter(Boolean).length;
  const found: Period[] = [];
  for (let length = 2; length <= MAX; length += 1) {
    for (let first = 0; first < length; first += 1) {
      const inside = Math.ceil((all - first) / length);
      const own = failed.filter((isRed, at) => isRed && at % length === first).length;
      if (inside < MIN_IN_PERIOD || own < inside * MIN_RATE || own * all <= red * inside) continue;
      const gain = logLikelihood(own, inside) + logLikelihood(red - own, all - inside) - logLikelihood(red, all);
      found.push({ length, first, gain });
    }
  }
  return found.toSorted((a, b) => b.gain - a.gain).slice(0, MAX_KEPT);
}

const levelOf = ({ length, first }: Period): Level<'order'> => ({ factor: 'order', level: `every ${length} from ${first}` });

/**
 * Adds the levels of a factor `order` where each k-th request fails, as behind a balancer that takes turns.
 *
 * @param requests in the order in which they were sent, which must be a random one: in a regular order each k-th request goes to the same node
 */
export function withPeriods<F extends string>(requests: readonly Observation<F>[]): readonly Observation<F | 'order'>[] {
  if (requests.length < MIN_REQUESTS) return requests;
  const periods = periodsIn(requests.map(({ failed }) => failed > 0));
  return requests.map((request, at) => ({
    ...request,
    met: [...request.met, ...periods.filter(({ length, first }) => at % length === first).map(levelOf)],
  }));
}
