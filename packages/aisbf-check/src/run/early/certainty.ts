import { isEqual } from 'es-toolkit';
import { isRedisMonitor } from '../../changes/sources.js';
import type { Cause } from '../../diagnose/diagnosis.js';
import { failedOnlyByTiming, isTimingFailure, observationsOf } from '../../judge/observer/timing-failures.js';
import { casesWithIds } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { FactorName, Finding } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import type { InterimEvidence } from './evidence.js';

/** How long a finding must persist before it is certain. Lost responses take longest, because many different faults begin with them. */
export const CERTAIN_AFTER_MS = { proven: 0, likely: 500, lostResponses: 2000, never: Number.POSITIVE_INFINITY } as const;

/** Reads must be slow for this long before a component counts as slow, because a healthy node is briefly slow in a burst of probes. */
export const MIN_SLOW_PERIOD_MS = 2000;

/** One failed test case shows no pattern, so a repeated failure needs this many. */
const MIN_REPEATED_CASES = 2;

const hasLostResponse = (judged: JudgedCase): boolean => isTimingFailure(judged) && !failedOnlyByTiming(judged);

export function certainAfterMs(cause: Cause, evidence: InterimEvidence): number {
  const support = supportOf(cause, evidence);
  if (support !== undefined && isBeyondDoubt(cause, support, evidence)) return CERTAIN_AFTER_MS.proven;
  if (support !== undefined && isCompleteOrRepeated(cause, support, evidence)) return CERTAIN_AFTER_MS.likely;
  if (!explainsEveryFailure(cause, evidence)) return CERTAIN_AFTER_MS.never;
  const hasLostResponses = decisiveCases(evidence.view, cause).some(hasLostResponse);
  return hasLostResponses ? CERTAIN_AFTER_MS.lostResponses : CERTAIN_AFTER_MS.likely;
}

/** Returns the test cases that show the cause itself, and not only its effects. By default these are all test cases that the cause explains. */
export function decisiveCases(view: RunView, cause: Cause): readonly JudgedCase[] {
  const { cases, restsOn = cases } = cause;
  return casesWithIds(view, restsOn);
}

interface Support {
  readonly settledCases: number;
  readonly lateCases: number;
  /** The suspects have not responded to any probe. */
  readonly isSilent: boolean;
  /** The suspects are silent, or gave more wrong responses than late ones. */
  readonly isProven: boolean;
  /** A check behind the finding still has unfinished test cases. */
  readonly hasOpenChecks: boolean;
}

/** Measures the support for a cause. Returns undefined if it is too early to decide about the cause. */
function supportOf(cause: Cause, evidence: InterimEvidence): Support | undefined {
  const { finding, cases, restsOn = cases, isGeneral } = cause;
  // A general cause says only that requests fail somewhere. Pending responses may still show why.
  if (awaitsCache(finding, evidence) || (isGeneral && !evidence.isIdle)) return undefined;
  // A warning counts only test cases that have ended. It is not urgent, and is often a side effect of a failure that shows later.
  const isCounted = (id: CaseId): boolean => finding.severity !== 'warning' || evidence.ended.has(id);
  const settled = cases.filter((id) => evidence.settled.has(id) && isCounted(id));
  const claimsPatternOnNode = hasSuspect(finding, 'node') && finding.pattern !== undefined;
  if (claimsPatternOnNode && settled.length < MIN_REPEATED_CASES) return undefined;
  const wrongCases = settled.filter((id) => evidence.wrong.has(id)).length;
  const lateCases = settled.filter((id) => evidence.late.has(id)).length;
  const isSilent = finding.culprits.every((suspect) => evidence.silentComponents().some((silent) => isEqual(silent, suspect)));
  // At the start of a run, any failure looks like an outage. So an outage is proven only after one of its decisive test cases has settled.
  const hasDirectEvidence = !isOutage(finding) || restsOn.some((id) => evidence.settled.has(id));
  return {
    settledCases: settled.length,
    lateCases,
    isSilent,
    isProven: hasDirectEvidence && (isSilent ? settled.length > 0 : wrongCases > lateCases),
    hasOpenChecks: finding.checks.some((id) => evidence.openChecks.has(id)),
  };
}

function isBeyondDoubt({ finding }: Cause, { isProven, isSilent, hasOpenChecks }: Support, { isIdle }: InterimEvidence): boolean {
  const mayBeContradicted = !isIdle && !isSilent;
  // The suspect `everything` means that all nodes fail. An open check may still trace the failure to a shared component, such as the database.
  const mayBeNarrowedDown = hasOpenChecks && hasSuspect(finding, 'everything');
  return isProven && !mayBeContradicted && !mayBeNarrowedDown;
}

function isCompleteOrRepeated({ finding, cases }: Cause, support: Support, { failed }: InterimEvidence): boolean {
  if (finding.severity === 'warning') return false;
  const isComplete = support.settledCases > 0 && support.lateCases === 0 && !support.hasOpenChecks;
  const failedCases = cases.filter((id) => failed.has(id)).length;
  const isRepeated = support.settledCases >= MIN_REPEATED_CASES && failedCases >= MIN_REPEATED_CASES;
  const blamesNodeWithoutProof = hasSuspect(finding, 'node') && !support.isProven;
  return isComplete || (isRepeated && !blamesNodeWithoutProof);
}

function explainsEveryFailure(cause: Cause, evidence: InterimEvidence): boolean {
  const { view, ended, failed } = evidence;
  if (cause.isGeneral || isOutage(cause.finding) || awaitsStores(cause.finding, evidence)) return false;
  if (awaitsCache(cause.finding, evidence) && !hasRedisKeptKeys(view, cause)) return false;
  const explained = new Set(cause.cases);
  if ([...failed].some((id) => !explained.has(id))) return false;
  const hasSlowReads = (judged: JudgedCase): boolean =>
    isTimingFailure(judged) && areSustainedReads(observationsOf(judged, view.responses));
  // An unfinished test case counts only if its reads were slow. A slow chat must first be repeated, because the provider may have had a cold start.
  const hasReliablyFailed = (judged: JudgedCase): boolean => failed.has(judged.id) && (ended.has(judged.id) || hasSlowReads(judged));
  const decisive = decisiveCases(view, cause);
  return decisive.length > 0 && decisive.every(hasReliablyFailed);
}

const hasSuspect = ({ culprits }: Finding, kind: FactorName): boolean => culprits.some(({ factor }) => factor === kind);

const isOutage = (finding: Finding): boolean =>
  hasSuspect(finding, 'node') && (finding.pattern === 'outages' || finding.pattern === 'stopped');

/** A cache may lose any entry. So nodes are blamed for missing entries only after the checks of the cache have ended. */
const awaitsCache = (finding: Finding, { openLayers }: InterimEvidence): boolean =>
  (hasSuspect(finding, 'everything') || hasSuspect(finding, 'node')) && finding.layer === 'cache' && openLayers.has('cache');

/** An AISBF node freezes while it waits for Redis or MySQL. So a node is blamed for pauses only after the checks of both stores have ended. */
const awaitsStores = (finding: Finding, { openLayers }: InterimEvidence): boolean =>
  hasSuspect(finding, 'node') && finding.pattern === 'pauses' && (openLayers.has('cache') || openLayers.has('database'));

function areSustainedReads(probes: readonly Observation[]): boolean {
  if (probes.some(({ question }) => question.kind === 'http' && question.chat !== undefined)) return false;
  const firstSentMs = Math.min(...probes.map(({ atMs }) => atMs));
  const lastEndedMs = Math.max(...probes.map(({ atMs, durationMs }) => atMs + durationMs));
  return lastEndedMs - firstSentMs >= MIN_SLOW_PERIOD_MS;
}

/** A background monitor writes test keys to Redis. Returns true if Redis still held them all after the decisive probes were sent. */
function hasRedisKeptKeys(view: RunView, cause: Cause): boolean {
  const lastReading = view.record.observations.findLast(isRedisMonitor);
  const response = lastReading?.outcome.kind === 'answered' ? lastReading.outcome.answer : undefined;
  const monitorResult = response?.kind === 'redis' ? response.watch : undefined;
  if (lastReading === undefined || monitorResult === undefined) return false;
  const probes = decisiveCases(view, cause).flatMap((judged) => observationsOf(judged, view.responses));
  const { canaries, writes } = monitorResult;
  const isIntact = canaries.written > 0 && canaries.gone === 0 && writes.refused === 0 && monitorResult.lost.times === 0;
  return isIntact && probes.every(({ atMs }) => atMs <= lastReading.atMs);
}
