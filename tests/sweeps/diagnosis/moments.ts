import type { Check } from '../../../packages/aisbf-check/src/engine/check.js';
import { CheckDriver } from '../../../packages/aisbf-check/src/engine/check-driver.js';
import { judgeCase } from '../../../packages/aisbf-check/src/engine/judge-case.js';
import type { Judging, Responses } from '../../../packages/aisbf-check/src/engine/judging.js';
import { notSentPlaceholder } from '../../../packages/aisbf-check/src/engine/not-sent.js';
import type { RunView } from '../../../packages/aisbf-check/src/judge/run-view.js';
import { type CaseId, caseId } from '../../../packages/aisbf-check/src/model/case-id.js';
import type { Observation } from '../../../packages/aisbf-check/src/model/observation.js';
import type { TestCase } from '../../../packages/aisbf-check/src/model/test-case.js';
import type { TestResult } from '../../../packages/aisbf-check/src/model/test-result.js';
import type { RunRecord } from '../../../packages/aisbf-check/src/record/events.js';
import type { RunSnapshot } from '../../../packages/aisbf-check/src/runner/interim.js';
import { safeToPauseAfterMs, waitingStateOf } from '../../../packages/aisbf-check/src/runner/targets/in-flight.js';
import { Ledgers } from '../../../packages/aisbf-check/src/runner/targets/ledger.js';

/** The state of a run at a quiet moment: no request was in flight, or only slow ones. It is valid until the next moment is generated. */
export interface Moment extends RunSnapshot {
  readonly atMs: number;
}

const beginOf = ({ atMs, question }: Observation): number => atMs - ('pauseMs' in question ? (question.pauseMs ?? 0) : 0);
const endOf = ({ atMs, durationMs }: Observation): number => atMs + durationMs;

/** Times are rounded, and a timer may fire a little early. */
const ROUNDING_MS = 2;

/** Excludes unsent probes, and compound ones, whose parts are recorded separately. */
const isSingle = ({ question, outcome }: Observation): boolean =>
  question.kind !== 'bracket' && question.kind !== 'convergence' && outcome.kind !== 'withheld';

/** While no response arrives, a run checks at about this interval whether an interim diagnosis is due. */
const POLL_INTERVAL_MS = 500;

/** Yields the quiet moments between the first `count` responses and the next one. */
function* quietAfter(observations: readonly Observation[], count: number, ledgers: Ledgers): Generator<Omit<Moment, 'record' | 'results'>> {
  const [last, next, later] = [observations[count - 1], observations[count], observations.slice(count)];
  if (last === undefined || next === undefined || last.round === 0) return;
  // The time at which the run resumed includes the duration of the interim diagnosis.
  const resumedMs = Math.min(...later.map(beginOf));
  if (last.round !== next.round && resumedMs + ROUNDING_MS >= endOf(last)) return yield { atMs: resumedMs, isIdle: true };
  const sentBy = (ms: number) => later.filter((one) => isSingle(one) && one.atMs <= ms + ROUNDING_MS);
  const slowAtMs = ({ question, atMs }: Observation): number => atMs + safeToPauseAfterMs(ledgers, question);
  for (let atMs = Math.max(endOf(last), ...sentBy(endOf(last)).map(slowAtMs)); atMs < endOf(next); atMs += POLL_INTERVAL_MS) {
    const sent = sentBy(atMs);
    const waiting = waitingStateOf(
      sent.map((one) => [one.question, one.atMs] as const),
      atMs + ROUNDING_MS,
    );
    if (sent.every((one) => slowAtMs(one) <= atMs + ROUNDING_MS)) yield { atMs, isIdle: false, waiting };
  }
}

function cutAt({ repeated: _, ended, ...record }: RunRecord, count: number, atMs: number): RunRecord {
  const observer = ended?.observer && { ...ended.observer, starved: ended.observer.starved.filter(([from]) => from < atMs) };
  return {
    ...record,
    observations: record.observations.slice(0, count),
    ...(ended && { ended: { ...ended, ...(observer && { observer }), durationMs: atMs, interrupted: 'cut' } }),
  };
}

/** Replays the responses of a run record in their order of arrival, and yields each moment at which the run could have reported a finding early. */
export function* momentsOf({ record, ctx: finalContext }: RunView, checks: readonly Check[]): Generator<Moment> {
  // Checks cache shared work by context. A copy keeps the results of the complete run out of the replay.
  const ctx = { ...finalContext };
  const results = new Map<CaseId, TestResult>();
  function* judge(check: Check, test: TestCase): Judging<void> {
    results.set(caseId(test), yield* judgeCase(check, test, ctx));
  }
  const drive = new CheckDriver();
  for (const test of record.planned?.cells ?? []) {
    const check = checks.find(({ id }) => id === test.check);
    if (check !== undefined) drive.add(judge(check, test));
  }
  const recorded = new Set(record.observations.map(({ question }) => question.key));
  const [arrived, lacking] = [new Map<string, Observation>(), new Map<string, Observation>()];
  const responses: Responses = {
    get: (key) => arrived.get(key) ?? lacking.get(key),
    all: () => arrived.values(),
    lacks: (key) => lacking.has(key),
  };
  const neverSent = () =>
    drive
      .advance(responses, (_, error) => {
        throw error;
      })
      .filter(({ key }) => !recorded.has(key));
  let nowMs = 0;
  const ledgers = new Ledgers(ctx.cluster, { now: () => nowMs, unstarvedMsSince: (fromMs) => nowMs - fromMs });
  for (const [index, observation] of record.observations.entries()) {
    arrived.set(observation.question.key, observation);
    nowMs = endOf(observation);
    if (isSingle(observation)) ledgers.record(observation.question, observation.outcome, observation.atMs);
    const quiet = [...quietAfter(record.observations, index + 1, ledgers)];
    if (quiet.length === 0) continue;
    for (let open = neverSent(); open.length > 0; open = neverSent())
      for (const request of open) lacking.set(request.key, notSentPlaceholder(request));
    // Only retries of failed tests follow, and the run makes no interim diagnosis during them.
    if (results.size === record.planned?.cells.length) return;
    for (const moment of quiet) yield { ...moment, record: cutAt(record, index + 1, moment.atMs), results };
  }
}
