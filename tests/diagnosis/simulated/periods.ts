import type { Level, Observation } from '../../../packages/aisbf-check/src/diagnose/locate/observation.js';

const MAX_PERIOD_LENGTH = 10;

/** The number of possible periods: every k-th request for k from 2 to 10, with each of the k offsets. */
export const PERIODS = ((MAX_PERIOD_LENGTH + 2) * (MAX_PERIOD_LENGTH - 1)) / 2;

/** Fewer requests cannot show a period. */
const MIN_REQUESTS = 20;
const MIN_IN_PERIOD = 5;
/** At least this share of the requests in a period must fail. */
const MIN_RATE = 0.85;
const MAX_KEPT = 5;

interface Period {
  readonly length: number;
  readonly first: number;
  /** The log-likelihood ratio of the failures with and without this period. */
  readonly gain: number;
}

/** Returns the log-likelihood of the failures at their observed rate. */
function logLikelihood(failed: number, all: number): number {
  const passed = all - failed;
  return (failed === 0 ? 0 : failed * Math.log(failed / all)) + (passed === 0 ? 0 : passed * Math.log(passed / all));
}

function periodsIn(failed: readonly boolean[]): readonly Period[] {
  const all = failed.length;
  const failures = failed.filter(Boolean).length;
  const found: Period[] = [];
  for (let length = 2; length <= MAX_PERIOD_LENGTH; length += 1) {
    for (let first = 0; first < length; first += 1) {
      const inside = Math.ceil((all - first) / length);
      const failuresInside = failed.filter((hasFailed, index) => hasFailed && index % length === first).length;
      if (inside < MIN_IN_PERIOD || failuresInside < inside * MIN_RATE || failuresInside * all <= failures * inside) continue;
      const gain =
        logLikelihood(failuresInside, inside) + logLikelihood(failures - failuresInside, all - inside) - logLikelihood(failures, all);
      found.push({ length, first, gain });
    }
  }
  return found.toSorted((a, b) => b.gain - a.gain).slice(0, MAX_KEPT);
}

const levelOf = ({ length, first }: Period): Level<'order'> => ({ factor: 'order', level: `every ${length} from ${first}` });

/**
 * Adds the levels of a factor `order` if every k-th request fails, as it does behind a round-robin balancer.
 *
 * @param requests in the order of sending, which must be random: in a regular order every k-th request goes to the same node
 */
export function withPeriods<F extends string>(requests: readonly Observation<F>[]): readonly Observation<F | 'order'>[] {
  if (requests.length < MIN_REQUESTS) return requests;
  const periods = periodsIn(requests.map(({ failed }) => failed > 0));
  return requests.map((request, index) => ({
    ...request,
    met: [...request.met, ...periods.filter(({ length, first }) => index % length === first).map(levelOf)],
  }));
}
