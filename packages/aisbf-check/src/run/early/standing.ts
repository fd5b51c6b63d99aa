import { isWatch } from '../../changes/sources.js';
import type { Cause } from '../../diagnose/diagnosis.js';
import { cameLate, observationsOf, restsOnTime } from '../../judge/observer/time-verdicts.js';
import { casesNamed } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Observation } from '../../model/observation.js';
import type { Interim } from '../../probe/interim.js';

/** Reads that were all slow show slowness only over so long a time: a healthy node is slow for a moment in a burst of probes. */
export const SLOW_FOR_MS = 2000;

const hasFailed = ({ verdict }: JudgedCase): boolean => verdict.status === 'fail';
const isChat = ({ question }: Observation): boolean => question.kind === 'http' && question.chat !== undefined;

const areReadsOverTime = (probes: readonly Observation[]): boolean =>
  !probes.some(isChat) &&
  Math.max(...probes.map(({ atMs, durationMs }) => atMs + durationMs)) - Math.min(...probes.map(({ atMs }) => atMs)) >= SLOW_FOR_MS;

/** The test cases that name a cause. */
const namingCases = (view: RunView, { cells, restsOn = cells }: Cause): readonly JudgedCase[] => casesNamed(view, restsOn);

export const isOfTime = (view: RunView, cause: Cause): boolean => namingCases(view, cause).every(restsOnTime);

/**
 * What a cause stands on, if it accounts for every failure so far and each test case that names it has failed. Of the test cases that have not
 * ended only those count that timed reads: a late chat needs its repeat, for a provider may start cold.
 */
export function standingOf(view: RunView, cause: Cause, ended: Interim['verdicts']): 'responses' | 'silences' | undefined {
  const explained = new Set(cause.cells);
  if (view.cells.some((one) => hasFailed(one) && !explained.has(one.id))) return undefined;
  const timedReads = (one: JudgedCase): boolean => restsOnTime(one) && areReadsOverTime(observationsOf(one, view.seen));
  const basis = namingCases(view, cause);
  if (basis.length === 0 || !basis.every((one) => hasFailed(one) && (ended.has(one.id) || timedReads(one)))) return undefined;
  return basis.some((one) => restsOnTime(one) && !cameLate(one)) ? 'silences' : 'responses';
}

/** Whether Redis took and kept the canary keys until after the probes that a cause rests on. */
export function hasRedisKeptKeys(view: RunView, cause: Cause): boolean {
  const look = view.record.observations.findLast(isWatch);
  const watch = look?.outcome.kind === 'answered' && look.outcome.answer.kind === 'redis' ? look.outcome.answer.watch : undefined;
  if (look === undefined || watch === undefined) return false;
  const probes = namingCases(view, cause).flatMap((one) => observationsOf(one, view.seen));
  const isIntact = watch.canaries.written > 0 && watch.canaries.gone + watch.writes.refused + watch.lost.times === 0;
  return isIntact && probes.every(({ atMs }) => atMs <= look.atMs);
}
