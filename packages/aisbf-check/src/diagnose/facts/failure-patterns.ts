import { maxBy } from 'es-toolkit';
import { casesWithIds, dataString, failedWith, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import type { Component } from '../../model/path.js';
import { PATTERN_NAMES, type PatternName } from '../../model/pattern-name.js';
import { describeFailures } from '../../patterns/describe-failures.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { failuresIn } from '../../patterns/sample.js';
import { groupRequestsBySite, type RequestSeries } from '../../patterns/series.js';
import type { Claim } from '../rule.js';

// Finds the pattern in which requests fail, such as `always` or `outages`. The requests are first grouped into series.
// A series holds all requests (`samples`) that passed one `site`: a component, such as a node, or a link, such as from a node to MySQL.

/** Caches the series by the run's recorded requests (`seen`), so that filtered views of the same run share one entry. */
const seriesCache = new WeakMap<RunView['seen'], readonly RequestSeries[]>();

/** Returns the requests of a run as one series for each component and link. */
export function requestSeriesOfRun({ seen, ctx }: RunView): readonly RequestSeries[] {
  const series = seriesCache.get(seen) ?? groupRequestsBySite([...seen.all()], ctx.cluster);
  seriesCache.set(seen, series);
  return series;
}

export const requestSeriesOfComponent = (view: RunView, kind: Component['kind'], id: string | undefined): RequestSeries | undefined =>
  requestSeriesOfRun(view).find(({ site }) => site.length === 1 && site[0].kind === kind && site[0].id === id);

export const patternOfSeries = memoizePerObject(({ samples }: RequestSeries) => failurePatternOf(samples));

/** Returns the pattern in which the requests of a component fail, if there is one. */
export function failurePatternAt(view: RunView, kind: Component['kind'], id: string | undefined): PatternName | undefined {
  const series = requestSeriesOfComponent(view, kind, id);
  return series && patternOfSeries(series)?.pattern;
}

const failedKeys = memoizePerObject(({ samples }: RequestSeries) => new Set(failuresIn(samples).map(({ key }) => key)));

/** True if the result of the test case is based on a failed request of the series. */
export const isBasedOnFailureIn = ({ verdict }: JudgedCase, series: RequestSeries): boolean =>
  verdict.evidence.some((key) => failedKeys(series).has(key));

/** Maps each kind of component to the `factor` of its suspect. A `neighbour` is another environment, such as staging. */
const FACTORS = { balancer: 'entry', node: 'node', neighbour: 'environment', store: 'store', provider: 'provider' } as const;

/** Returns the suspects for a series. For a link to a store only the node is a suspect, because the store serves the other nodes. */
export function suspectsOfSeries({ site }: RequestSeries): readonly Suspect[] {
  const suspectedComponents = site.filter(({ kind }, index) => index === 0 || kind !== 'store');
  return suspectedComponents.map(({ kind, id }) => ({ factor: FACTORS[kind], level: id }));
}

/** True if the proposed finding blames all suspects of the series. */
export const blamesSuspectsOf = ({ finding: { culprits } }: Claim, series: RequestSeries): boolean =>
  suspectsOfSeries(series).every(({ factor, level }) => culprits.some((one) => one.factor === factor && one.level === level));

/** Returns the pattern that the test case's own check reported. Checks see timings and contents, so they find patterns that a series lacks. */
function patternReportedBy(testCase: JudgedCase): PatternName | undefined {
  if (dataString(testCase, 'pattern') === 'size') return 'by-size';
  if (dataString(testCase, 'pattern') === 'workers' && dataString(testCase, 'differsIn') !== 'errors') return 'by-worker';
  const reportedName = dataString(testCase, 'delay') ?? dataString(testCase, 'failurePattern');
  return PATTERN_NAMES.find((name) => name === reportedName) ?? (failedWith(testCase, 'too-slow') ? 'slow' : undefined);
}

/** A sentence about a pattern is worth showing only with this many failures. */
const MIN_FAILURES_TO_DESCRIBE = 3;

const TIME_INDEPENDENT_PATTERNS: readonly PatternName[] = ['always', 'some', 'by-kind', 'by-size'];

/**
 * True if every probe of a store failed, while every look-up of the nodes succeeded. The two alternate in the series, which would look
 * like outages of the store. Only the samples of the nodes' look-ups have an HTTP `exchange`.
 */
const failsOnlyForProbes = ({ site: [{ kind }], samples }: RequestSeries): boolean =>
  kind === 'store' && samples.every(({ failed, exchange }) => failed === (exchange === undefined));

/** Adds the failure pattern of its suspects (such as `always` or `by-size`) to a claim, which is a proposed finding. */
export function withFailurePattern(view: RunView, claim: Claim): Claim {
  const { finding } = claim;
  const cases = casesWithIds(view, claim.explains);
  const failedCases = casesWithIds(view, claim.restsOn ?? claim.explains).filter(isFailedCase);
  const reportedPatterns = failedCases.flatMap((testCase) => patternReportedBy(testCase) ?? []);
  // If checks reported a pattern for at least half of the failures, the first reported pattern is used.
  if (reportedPatterns[0] !== undefined && reportedPatterns.length >= failedCases.length / 2)
    return { ...claim, finding: { ...finding, pattern: reportedPatterns[0] } };
  const blamesWholeCluster = finding.culprits.every(({ factor }) => factor === 'everything');
  const isAtSuspects = (candidate: RequestSeries): boolean =>
    blamesWholeCluster ? candidate.site.at(-1)?.kind === 'node' : blamesSuspectsOf(claim, candidate);
  const relevantSeries = requestSeriesOfRun(view).filter(
    (candidate) => isAtSuspects(candidate) && cases.some((testCase) => isBasedOnFailureIn(testCase, candidate)),
  );
  // A link between 2 suspects is the most specific site. Otherwise the series with the most failures is used.
  const link = blamesWholeCluster ? undefined : relevantSeries.find((candidate) => suspectsOfSeries(candidate).length > 1);
  const series = link ?? maxBy(relevantSeries, (candidate) => failedKeys(candidate).size);
  const detected = series && patternOfSeries(series);
  if (series === undefined || detected === undefined) return claim;
  if (failsOnlyForProbes(series)) return { ...claim, finding: { ...finding, pattern: 'always' } };
  // A merged run combines several runs with separate clocks. Patterns over time are not reliable then, so they become the plain `some`.
  const isReliable = view.record.merged === undefined || TIME_INDEPENDENT_PATTERNS.includes(detected.pattern);
  const pattern = isReliable ? detected.pattern : 'some';
  const failureCount = failuresIn(series.samples).length;
  const fact = describeFailures(series, detected);
  const isWorthStating = pattern === detected.pattern && pattern !== 'always' && failureCount >= MIN_FAILURES_TO_DESCRIBE;
  return { ...claim, finding: { ...finding, facts: isWorthStating ? [...finding.facts, fact] : finding.facts, pattern } };
}
