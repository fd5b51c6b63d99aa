import type { Responses } from '../../checks/core/judging.js';
import type { Observation } from '../../model/observation.js';

/** So long a busy machine waits for a response that a place does give. */
const LONG_MS = 5000;
const ENOUGH_SILENCES = 2;
/** So many responses of others show that this machine receives any. */
const ENOUGH_RESPONSES = 10;

/** Whom a request goes to: `node n1`, `balancer`, `sql` or `redis`. */
function placeOf({ question: request }: Observation): string | undefined {
  if (request.kind === 'sql' || request.kind === 'redis') return request.kind;
  if (request.kind !== 'http') return undefined;
  return request.to.kind === 'node' ? `node ${request.to.id}` : request.to.kind;
}

/** Places that let several requests wait for seconds and never responded to any, while others did. */
export function silentPlaces(seen: Responses): ReadonlySet<string> {
  const counts = new Map<string, { responses: number; silences: number }>();
  for (const observation of seen.all()) {
    const place = placeOf(observation);
    if (place === undefined) continue;
    const count = counts.get(place) ?? { responses: 0, silences: 0 };
    if (observation.outcome.kind === 'answered') count.responses += 1;
    if (observation.outcome.kind === 'unanswered' && observation.durationMs >= LONG_MS) count.silences += 1;
    counts.set(place, count);
  }
  const responses = [...counts.values()].reduce((sum, count) => sum + count.responses, 0);
  if (responses < ENOUGH_RESPONSES) return new Set();
  return new Set([...counts].flatMap(([place, own]) => (own.responses === 0 && own.silences >= ENOUGH_SILENCES ? [place] : [])));
}
