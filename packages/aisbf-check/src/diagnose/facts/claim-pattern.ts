import { maxBy } from 'es-toolkit';
import { casesWithIds, dataFieldIs, dataString, failedWith, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { PATTERN_NAMES, type PatternName } from '../../model/pattern-name.js';
import { describeFailures } from '../../patterns/describe-failures.js';
import { failuresIn } from '../../patterns/sample.js';
import type { RequestSeries } from '../../patterns/series.js';
import type { Claim } from '../rule.js';
import {
  blamesSuspectsOf,
  failedRequestKeysOf,
  isBasedOnFailureIn,
  patternOfSeries,
  requestSeriesOfRun,
  suspectsOfSeries,
} from './failure-patterns.js';

interface ClaimPattern {
  /** Which requests fail, such as `always`, `every-nth` or `by-size`. */
  readonly pattern?: PatternName;
  /** A line of evidence that describes the pattern. It is absent if it would add nothing. */
  readonly fact?: string;
}

/**
 * Decides which failure pattern a claim shows. A pattern that the checks themselves report comes first. Otherwise it
 * is read from a series: the requests, in the order of sending, that reached one `site`. A site is a component, such as `[aisbf-3]`, or
 * the link from one to another, such as `[aisbf-3, mysql]`. The result is empty if neither shows a pattern.
 *
 * @example
 * A claim blames aisbf-3, whose failed test cases are all `too-slow`. The pattern is `slow`.
 * If they report no pattern, and the series of aisbf-3 shows that every third request fails, the pattern is `every-nth`.
 */
export function patternOfClaim(view: RunView, claim: Claim): ClaimPattern {
  const reported = patternReportedByChecks(view, claim);
  if (reported !== undefined) return { pattern: reported };
  const series = mostRelevantSeries(view, claim);
  return series === undefined ? {} : patternReadFromSeries(view, claim, series);
}

/** If at least half of the failed test cases report a pattern, this returns the first. It does not check that they agree. */
function patternReportedByChecks(view: RunView, claim: Claim): PatternName | undefined {
  // `explains` holds the test cases of the cause and of its effects. `restsOn`, if set, narrows them to those of the cause.
  const failures = casesWithIds(view, claim.restsOn ?? claim.explains).filter(isFailedCase);
  const patterns = failures.flatMap((failure) => healthPatternOf(failure) ?? generalPatternOf(failure) ?? []);
  return patterns.length >= failures.length / 2 ? patterns[0] : undefined;
}

/**
 * Translates the patterns `size` and `workers`, which the check `node-health` reports. That check also notices wrong responses, whereas
 * a series knows only errors. So the check is needed where a node's worker processes differ in anything but errors.
 */
function healthPatternOf(judged: JudgedCase): PatternName | undefined {
  if (dataFieldIs(judged, 'pattern', 'size')) return 'by-size';
  const doWorkersDiffer = dataFieldIs(judged, 'pattern', 'workers');
  const someWorkerReturnsErrors = dataFieldIs(judged, 'differsIn', 'errors');
  return doWorkersDiffer && !someWorkerReturnsErrors ? 'by-worker' : undefined;
}

/** Any check may name the pattern of a delay, such as `pauses`, or of its failures. A late response without such a name is `slow`. */
function generalPatternOf(judged: JudgedCase): PatternName | undefined {
  const reportedName = dataString(judged, 'delay') ?? dataString(judged, 'failurePattern');
  const knownName = PATTERN_NAMES.find((name) => name === reportedName);
  if (knownName !== undefined) return knownName;
  return failedWith(judged, 'too-slow') ? 'slow' : undefined;
}

function mostRelevantSeries(view: RunView, claim: Claim): RequestSeries | undefined {
  const explainedCases = casesWithIds(view, claim.explains);
  const holdsExplainedFailure = (series: RequestSeries): boolean => explainedCases.some((judged) => isBasedOnFailureIn(judged, series));
  const { culprits: suspects, fix } = claim.finding;
  const blamesOnlyFile = suspects.length === 0 && fix === 'harness';
  if (blamesOnlyFile) return undefined;
  const blamesWholeCluster = suspects.every(({ factor }) => factor === 'everything');
  if (blamesWholeCluster) {
    // The cluster as a whole has no series, so the node with the most failures stands in for it.
    const atNodes = requestSeriesOfRun(view).filter((series) => endsAt(series, 'node'));
    return withMostFailures(atNodes.filter(holdsExplainedFailure));
  }
  const atSuspects = requestSeriesOfRun(view).filter((series) => blamesSuspectsOf(claim, series));
  const candidates = atSuspects.filter(holdsExplainedFailure);
  // The link between 2 suspects is more specific than either of them.
  const link = candidates.find((series) => suspectsOfSeries(series).length > 1);
  return link ?? withMostFailures(candidates);
}

/** True if the series is that of such a component, or of a link that leads to one. */
const endsAt = ({ site }: RequestSeries, kind: 'node' | 'store'): boolean => site.at(-1)?.kind === kind;

const withMostFailures = (candidates: readonly RequestSeries[]): RequestSeries | undefined =>
  maxBy(candidates, (series) => failedRequestKeysOf(series).size);

const TIME_INDEPENDENT_PATTERNS: readonly PatternName[] = ['always', 'some', 'by-kind', 'by-size'];

/** Fewer failures than this get the name of a pattern, but no line of evidence. */
const MIN_FAILURES_TO_DESCRIBE = 3;

function patternReadFromSeries(view: RunView, claim: Claim, series: RequestSeries): ClaimPattern {
  const detected = patternOfSeries(series);
  if (detected === undefined) return {};
  if (isStoreFailingForOneSide(series)) return { pattern: 'always' };
  const { pattern } = detected;
  // A merged record combines several runs with separate clocks. Patterns over time are not reliable then, so they become the plain `some`.
  const isMerged = view.record.merged !== undefined;
  if (isMerged && !TIME_INDEPENDENT_PATTERNS.includes(pattern)) return { pattern: 'some' };
  const isWorthDescribing = pattern !== 'always' && failuresIn(series.samples).length >= MIN_FAILURES_TO_DESCRIBE;
  if (!isWorthDescribing) return { pattern };
  if (wouldNameInnocentStore(claim, series)) return { pattern };
  return { pattern, fact: describeFailures(series, detected) };
}

/**
 * The series of a store (MySQL or Redis) mixes this tool's own queries with the HTTP requests for which a node must query the store.
 * True if all of one kind failed and none of the other. That mix looks like outages, but for that side the store `always` fails.
 */
function isStoreFailingForOneSide({ site: [component], samples }: RequestSeries): boolean {
  if (component.kind !== 'store') return false;
  const failsOnlyOwnQueries = samples.every(({ failed, exchange }) => failed === (exchange === undefined));
  const failsOnlyNodes = samples.every(({ failed, exchange }) => failed === (exchange !== undefined));
  return failsOnlyOwnQueries || failsOnlyNodes;
}

/** A node's own errors look like failures on its link to a store. A description of that link would name a store that the claim is not about. */
function wouldNameInnocentStore({ finding: { layer } }: Claim, series: RequestSeries): boolean {
  const isClaimAboutStore = layer === 'database' || layer === 'cache';
  const isLinkToStore = endsAt(series, 'store') && series.site.length === 2;
  return isLinkToStore && !isClaimAboutStore;
}
