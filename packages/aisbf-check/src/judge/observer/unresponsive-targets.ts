import type { Responses } from '../../engine/judging.js';
import type { Observation } from '../../model/observation.js';

/** Even on a busy machine, a working target responds within this time. A request without a response by then counts as ignored. */
const MIN_IGNORED_WAIT_MS = 5000;
/** A target must ignore this many requests to count as unresponsive. */
const MIN_IGNORED_REQUESTS = 2;
/** This many responses from other targets prove that the machine running this tool can receive responses. */
const MIN_TOTAL_RESPONSES = 10;

function targetOf({ question }: Observation): string | undefined {
  if (question.kind === 'sql' || question.kind === 'redis') return question.kind;
  if (question.kind !== 'http') return undefined;
  return question.to.kind === 'node' ? `node ${question.to.id}` : question.to.kind;
}

/** Returns the targets that never responded and let several requests wait for seconds, while other targets did respond. */
export function unresponsiveTargets(observations: Responses): ReadonlySet<string> {
  const counts = new Map<string, { responses: number; ignored: number }>();
  for (const observation of observations.all()) {
    const target = targetOf(observation);
    if (target === undefined) continue;
    const count = counts.get(target) ?? { responses: 0, ignored: 0 };
    if (observation.outcome.kind === 'answered') count.responses += 1;
    if (observation.outcome.kind === 'unanswered' && observation.durationMs >= MIN_IGNORED_WAIT_MS) count.ignored += 1;
    counts.set(target, count);
  }
  const totalResponses = [...counts.values()].reduce((sum, count) => sum + count.responses, 0);
  if (totalResponses < MIN_TOTAL_RESPONSES) return new Set();
  const unresponsive = [...counts].filter(([, count]) => count.responses === 0 && count.ignored >= MIN_IGNORED_REQUESTS);
  return new Set(unresponsive.map(([target]) => target));
}
