import { classifySaveResponse } from '../../../contracts/dashboard.js';
import { responseView } from '../../../contracts/http-response.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { fail, notEvaluated, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { TestResult } from '../../../model/test-result.js';
import type { ConfigConvergenceKind } from './kind.js';
import { pollsOfLostRemoval, saveOutcomeIn } from './saves.js';
import type { SaveSeries } from './series.js';

function* judgeLostRemoval(series: SaveSeries, waitedMs: number): Judging<TestResult<ConfigConvergenceKind>> {
  const { anchor, queryAfterRemoval, request } = series;
  const { outcome } = yield* observe(queryAfterRemoval);
  const readFailure = withoutResponse(queryAfterRemoval, outcome);
  if (readFailure !== undefined) return readFailure;
  const evidence = [queryAfterRemoval.key, request.key];
  const [, removal] = request.changes;
  const withinMs = removal?.withinMs ?? 0;
  if (waitedMs < withinMs)
    return notEvaluated('withheld', 'the wait for the removal was interrupted', evidence, { because: 'interrupted' });
  const reason = `${anchor} confirmed a removal, but the declared database still has the rotation`;
  return fail('change-not-seen', reason, evidence, { change: 'removed', withinMs, stored: false });
}

export function* judgeLostChange(series: SaveSeries): Judging<TestResult<ConfigConvergenceKind>> {
  const { anchor, save, queryAfterSave, request } = series;
  const observation = yield* observe(request);
  const removal = pollsOfLostRemoval(observation);
  if (removal !== undefined) return yield* judgeLostRemoval(series, removal.lastMs);
  const saveOutcome = saveOutcomeIn(observation)?.made;
  const noResponse = withoutResponse(request, observation.outcome) ?? withoutResponse(save, saveOutcome);
  if (noResponse !== undefined) return noResponse;
  const evidence = [save.key, request.key];
  if (saveOutcome?.kind !== 'answered' || saveOutcome.answer.kind !== 'http')
    return unknown('inconclusive', `${save.key} did not get an HTTP response`, evidence, { because: 'foreign-answer' });
  const { status } = saveOutcome.answer;
  const saveResult = classifySaveResponse(responseView(saveOutcome.answer));
  if (saveResult === 'refused' || (status !== 200 && saveResult === 'unknown'))
    return fail('unexpected-status', `${anchor} did not save on its dashboard (${status})`, evidence, { status, expected: 200 });
  if (saveResult === 'unknown') return fail('garbage', `${anchor} returned an unexpected response to a save`, evidence, { status });
  const read = yield* observe(queryAfterSave);
  const readFailure = withoutResponse(queryAfterSave, read.outcome);
  if (readFailure !== undefined) return readFailure;
  const withinMs = request.changes[0]?.withinMs ?? 0;
  return fail('change-not-seen', `${anchor} confirmed the save, but the declared database does not have it`, evidence, {
    change: 'saved',
    withinMs,
    stored: false,
  });
}
