import type { Responses } from '../../checks/core/judging.js';
import type { Observation } from '../../model/observation.js';

/** Even on a busy machine, a working target responds within this time. A request that waits this long in vain counts as a silence. */
const MIN_SILENCE_MS = 5000;
/** A target needs this many silences to count as unresponsive. */
const MIN_SILENCES = 2;
/** This many responses from other targets prove that this machine can receive responses. */
const MIN_TOTAL_RESPONSES = 10;

/** Returns the target of a request, such as `node n1`, `balancer`, `sql` or `redis`. */
function targetOf({ question: request }: Observation): string | undefined {
  if (request.kind === 'sql' || request.kind === 'redis') return request.kind;
  if (request.kind !== 'http') return undefined;
  return request.to.kind === 'node' ? `node ${request.to.id}` : request.to.kind;
}

/** Returns the targets that never responded and let several requests wait for seconds, while other targets did respond. */
export function unresponsiveTargets(observations: Responses): ReadonlySet<string> {
  const counts = new Map<string, { responses: number; silences: number }>();
  for (const observation of observations.all()) {
    const target = targetOf(observation);
    if (target === undefined) continue;
    const count = counts.get(target) ?? { responses: 0, silences: 0 };
    if (observation.outcome.kind === 'answered') count.responses += 1;
    if (observation.outcome.kind === 'unanswered' && observation.durationMs >= MIN_SILENCE_MS) count.silences += 1;
    counts.set(target, count);
  }
  const responses = [...counts.values()].reduce((sum, count) => sum + count.responses, 0);
  if (responses < MIN_TOTAL_RESPONSES) return new Set();
  const unresponsive = [...counts].filter(([, count]) => count.responses === 0 && count.silences >= MIN_SILENCES);
  return new Set(unresponsive.map(([target]) => target));
}
