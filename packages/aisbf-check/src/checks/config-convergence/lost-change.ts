import { saveMeaning } from '../../contracts/dashboard.js';
import { responseView } from '../../contracts/http-response.js';
import type { TestResult } from '../../model/test-result.js';
import { type Judging, observe } from '../core/judging.js';
import { fail, notEvaluated, unknown } from '../core/results.js';
import { withoutResponse } from '../core/without-response.js';
import type { ConfigConvergenceKind } from './kind.js';
import { lostRemoval, saveIn } from './saves.js';
import type { SaveSeries } from './series.js';

/** Evaluates a removal that the node confirmed while the declared database still holds the rotation. */
function* judgeLostRemoval({ anchor, kept, question: request }: SaveSeries, lastMs: number): Judging<TestResult<ConfigConvergenceKind>> {
  const readFailure = withoutResponse(kept, (yield* observe(kept)).outcome);
  if (readFailure !== undefined) return readFailure;
  const evidence = [kept.key, request.key];
  const withinMs = request.changes[1]?.withinMs ?? 0;
  if (lastMs < withinMs) return notEvaluated('withheld', 'the wait for the removal was interrupted', evidence, { because: 'interrupted' });
  const reason = `${anchor} confirmed a removal, and the declared database still holds the rotation`;
  return fail('change-not-seen', reason, evidence, { change: 'removed', withinMs, stored: false });
}

/** Finds out why a dashboard save or removal on a node (`anchor`) did not reach the declared database. */
export function* judgeLostChange(series: SaveSeries): Judging<TestResult<ConfigConvergenceKind>> {
  const { anchor, save, stored, question: request } = series;
  const observation = yield* observe(request);
  const removal = lostRemoval(observation);
  if (removal !== undefined) return yield* judgeLostRemoval(series, removal.lastMs);
  const saveOutcome = saveIn(observation)?.made;
  const noResponse = withoutResponse(request, observation.outcome) ?? withoutResponse(save, saveOutcome);
  if (noResponse !== undefined) return noResponse;
  const evidence = [save.key, request.key];
  if (saveOutcome?.kind !== 'answered' || saveOutcome.answer.kind !== 'http')
    return unknown('inconclusive', `${save.key} did not get an HTTP response`, evidence, { because: 'foreign-answer' });
  const { status } = saveOutcome.answer;
  const meaning = saveMeaning(responseView(saveOutcome.answer));
  if (meaning === 'refused' || (status !== 200 && meaning === 'unknown'))
    return fail('unexpected-status', `${anchor} did not save on its dashboard (${status})`, evidence, { status, expected: 200 });
  if (meaning === 'unknown') return fail('garbage', `${anchor} returned an unexpected response to a save`, evidence, { status });
  const read = yield* observe(stored);
  const readFailure = withoutResponse(stored, read.outcome);
  if (readFailure !== undefined) return readFailure;
  const withinMs = request.changes[0]?.withinMs ?? 0;
  return fail('change-not-seen', `${anchor} says that it saved, and the declared database does not hold it`, evidence, {
    change: 'saved',
    withinMs,
    stored: false,
  });
}
