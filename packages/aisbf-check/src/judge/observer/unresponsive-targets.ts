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

/** Returns the targets that let several requests wait for seconds and never responded again, while other targets did respond. */
export function unresponsiveTargets(observations: Responses): ReadonlySet<string> {
  const all = [...observations.all()];
  const ignored = all.filter(({ outcome, durationMs }) => outcome.kind === 'unanswered' && durationMs >= MIN_IGNORED_WAIT_MS);
  if (ignored.length < MIN_IGNORED_REQUESTS) return new Set();
  const responses = all.filter((one) => one.outcome.kind === 'answered' && targetOf(one) !== undefined);
  const hasStopped = (target: string | undefined): boolean => {
    const sinceMs = responses.reduce((last, one) => (targetOf(one) === target ? Math.max(last, one.atMs) : last), -1);
    const ignoredSince = ignored.filter((one) => targetOf(one) === target && one.atMs > sinceMs);
    return ignoredSince.length >= MIN_IGNORED_REQUESTS && responses.filter(({ atMs }) => atMs > sinceMs).length >= MIN_TOTAL_RESPONSES;
  };
  return new Set([...new Set(ignored.flatMap((one) => targetOf(one) ?? []))].filter(hasStopped));
}
