import { isEqual } from 'es-toolkit';
import { isWatch } from '../../changes/sources.js';
import type { Cause } from '../../diagnose/diagnosis.js';
import { cameLate, isTimingFailure, observationsOf } from '../../judge/observer/timing-failures.js';
import { casesNamed } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName, Finding } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import type { InterimEvidence } from './evidence.js';

/** How long a finding must persist before it is certain. Lost responses take longest, because many causes begin with them. */
export const CERTAIN_AFTER_MS = { proven: 0, likely: 500, lostResponses: 2000, never: Number.POSITIVE_INFINITY } as const;

/** Slow reads show a slow component only if they span this long, because a healthy node is briefly slow in a burst of probes. */
export const MIN_SLOW_PERIOD_MS = 2000;

/** The one rule for reporting a finding before the run ends. Returns how long the finding must persist; the first ground that holds decides. */
export function certainAfterMs(cause: Cause, evidence: InterimEvidence): number {
  const support = supportOf(cause, evidence);
  if (support !== undefined && isBeyondDoubt(cause, support, evidence)) return CERTAIN_AFTER_MS.proven;
  if (support !== undefined && isCompleteOrRepeated(cause, support, evidence)) return CERTAIN_AFTER_MS.likely;
  if (!explainsEveryFailure(cause, evidence)) return CERTAIN_AFTER_MS.never;
  const hasLostResponses = decisiveCases(evidence.view, cause).some((testCase) => isTimingFailure(testCase) && !cameLate(testCase));
  return hasLostResponses ? CERTAIN_AFTER_MS.lostResponses : CERTAIN_AFTER_MS.likely;
}

/** Returns the test cases that identify a cause, as opposed to those that it merely explains. */
export const decisiveCases = (view: RunView, { cells, restsOn = cells }: Cause): readonly JudgedCase[] => casesNamed(view, restsOn);

/** How well the settled test cases support a cause. */
interface Support {
  readonly settledCases: number;
  readonly lateCases: number;
  /** The suspects have responded to nothing. */
  readonly isSilent: boolean;
  /** The suspects are silent, or gave more wrong responses than late ones. */
  readonly isProven: boolean;
  readonly hasOpenChecks: boolean;
}

/** Returns undefined if the settled test cases cannot decide about this cause yet. */
function supportOf({ finding, cells, restsOn = cells, isGeneral }: Cause, evidence: InterimEvidence): Support | undefined {
  // Responses that are still to come may name a general cause more precisely.
  if (awaitsCache(finding, evidence) || (isGeneral && !evidence.isIdle)) return undefined;
  // A warning is not urgent, and is often a side effect of a failure that shows later.
  const settled = cells.filter((id) => evidence.settled.has(id) && (finding.severity !== 'warning' || evidence.ended.has(id)));
  // One failure is no pattern.
  if (suspects(finding, 'node') && finding.pattern !== undefined && settled.length < 2) return undefined;
  const wrongCases = settled.filter((id) => evidence.wrong.has(id)).length;
  const lateCases = settled.filter((id) => evidence.late.has(id)).length;
  const isSilent = finding.culprits.every((suspect) => evidence.silentComponents().some((silent) => isEqual(silent, suspect)));
  // In the first burst of a run any failure looks like an outage, so the effects of an outage are not enough.
  const hasDirectEvidence = !isOutage(finding) || restsOn.some((id) => evidence.settled.has(id));
  return {
    settledCases: settled.length,
    lateCases,
    isSilent,
    isProven: hasDirectEvidence && (isSilent ? settled.length > 0 : wrongCases > lateCases),
    hasOpenChecks: finding.checks.some((id) => evidence.openChecks.has(id)),
  };
}

/** Pending requests may still contradict a proven cause, and open test cases may move a failure of all nodes to a shared component. */
const isBeyondDoubt = ({ finding }: Cause, { isProven, isSilent, hasOpenChecks }: Support, { isIdle }: InterimEvidence): boolean =>
  isProven && (isIdle || isSilent) && !(hasOpenChecks && suspects(finding, 'everything'));

/** Returns true for an error whose checks have ended, or that has made at least 2 test cases fail. */
function isCompleteOrRepeated({ finding, cells }: Cause, support: Support, { failed }: InterimEvidence): boolean {
  if (finding.severity === 'warning') return false;
  const isComplete = support.settledCases > 0 && support.lateCases === 0 && !support.hasOpenChecks;
  const isRepeated = support.settledCases >= 2 && cells.filter((id) => failed.has(id)).length >= 2;
  return isComplete || (isRepeated && (support.isProven || !suspects(finding, 'node')));
}

/**
 * Returns true if the cause accounts for every failure so far, and all of its decisive test cases have failed. One that has not ended counts
 * only if it timed reads: a late chat needs its repeat, because the provider may have started cold.
 */
function explainsEveryFailure(cause: Cause, evidence: InterimEvidence): boolean {
  const { view, ended, failed } = evidence;
  if (cause.isGeneral || isOutage(cause.finding) || awaitsStores(cause.finding, evidence)) return false;
  if (awaitsCache(cause.finding, evidence) && !hasRedisKeptKeys(view, cause)) return false;
  const explained = new Set(cause.cells);
  if ([...failed].some((id) => !explained.has(id))) return false;
  const hasTimedReads = (testCase: JudgedCase): boolean =>
    isTimingFailure(testCase) && areReadsOverTime(observationsOf(testCase, view.seen));
  const decisive = decisiveCases(view, cause);
  return (
    decisive.length > 0 && decisive.every((testCase) => failed.has(testCase.id) && (ended.has(testCase.id) || hasTimedReads(testCase)))
  );
}

const suspects = ({ culprits }: Finding, factor: FactorName): boolean => culprits.some((culprit) => culprit.factor === factor);

const isOutage = (finding: Finding): boolean =>
  suspects(finding, 'node') && (finding.pattern === 'outages' || finding.pattern === 'stopped');

/** A cache may lose any entry, so missing entries count against nodes only after the cache itself has been tested. */
const awaitsCache = (finding: Finding, { openLayers }: InterimEvidence): boolean =>
  (suspects(finding, 'everything') || suspects(finding, 'node')) && finding.layer === 'cache' && openLayers.has('cache');

/** A released node stands still while it waits for a store, so its pauses count only after the stores have been tested. */
const awaitsStores = (finding: Finding, { openLayers }: InterimEvidence): boolean =>
  suspects(finding, 'node') && finding.pattern === 'pauses' && (openLayers.has('cache') || openLayers.has('database'));

function areReadsOverTime(probes: readonly Observation[]): boolean {
  if (probes.some(({ question }) => question.kind === 'http' && question.chat !== undefined)) return false;
  const firstSentMs = Math.min(...probes.map(({ atMs }) => atMs));
  const lastEndedMs = Math.max(...probes.map(({ atMs, durationMs }) => atMs + durationMs));
  return lastEndedMs - firstSentMs >= MIN_SLOW_PERIOD_MS;
}

/** Returns true if Redis accepted the canary keys and kept them until after the decisive probes of the cause. */
function hasRedisKeptKeys(view: RunView, cause: Cause): boolean {
  const report = view.record.observations.findLast(isWatch);
  const watch = report?.outcome.kind === 'answered' && report.outcome.answer.kind === 'redis' ? report.outcome.answer.watch : undefined;
  if (report === undefined || watch === undefined) return false;
  const probes = decisiveCases(view, cause).flatMap((testCase) => observationsOf(testCase, view.seen));
  const isIntact = watch.canaries.written > 0 && watch.canaries.gone + watch.writes.refused + watch.lost.times === 0;
  return isIntact && probes.every(({ atMs }) => atMs <= report.atMs);
}
