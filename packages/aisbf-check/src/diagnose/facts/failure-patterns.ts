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

/** Caches the series by the run's recorded requests (`seen`), so that filtered views of the same run share one entry. */
const seriesCache = new WeakMap<RunView['seen'], readonly RequestSeries[]>();

export function requestSeriesOfRun({ seen, ctx }: RunView): readonly RequestSeries[] {
  const series = seriesCache.get(seen) ?? groupRequestsBySite([...seen.all()], ctx.cluster);
  seriesCache.set(seen, series);
  return series;
}

export const requestSeriesOfComponent = (view: RunView, kind: Component['kind'], id: string | undefined): RequestSeries | undefined =>
  requestSeriesOfRun(view).find(({ site }) => site.length === 1 && site[0].kind === kind && site[0].id === id);

export const patternOfSeries = memoizePerObject(({ samples }: RequestSeries) => failurePatternOf(samples));

export function failurePatternAt(view: RunView, kind: Component['kind'], id: string | undefined): PatternName | undefined {
  const series = requestSeriesOfComponent(view, kind, id);
  return series && patternOfSeries(series)?.pattern;
}

const failedKeys = memoizePerObject(({ samples }: RequestSeries) => new Set(failuresIn(samples).map(({ key }) => key)));

export const isBasedOnFailureIn = ({ verdict }: JudgedCase, series: RequestSeries): boolean =>
  verdict.evidence.some((key) => failedKeys(series).has(key));

const FACTORS = { balancer: 'entry', node: 'node', neighbour: 'environment', store: 'store', provider: 'provider' } as const;

/** For a link to a store only the node is a suspect, because the store serves the other nodes. */
export function suspectsOfSeries({ site }: RequestSeries): readonly Suspect[] {
  const suspectedComponents = site.filter(({ kind }, index) => index === 0 || kind !== 'store');
  return suspectedComponents.map(({ kind, id }) => ({ factor: FACTORS[kind], level: id }));
}

export const blamesSuspectsOf = ({ finding: { culprits } }: Claim, series: RequestSeries): boolean =>
  suspectsOfSeries(series).every(({ factor, level }) => culprits.some((one) => one.factor === factor && one.level === level));

/** Checks see timings and contents, so they find patterns that a series lacks. */
function patternReportedBy(testCase: JudgedCase): PatternName | undefined {
  if (dataString(testCase, 'pattern') === 'size') return 'by-size';
  if (dataString(testCase, 'pattern') === 'workers' && dataString(testCase, 'differsIn') !== 'errors') return 'by-worker';
  const reportedName = dataString(testCase, 'delay') ?? dataString(testCase, 'failurePattern');
  return PATTERN_NAMES.find((name) => name === reportedName) ?? (failedWith(testCase, 'too-slow') ? 'slow' : undefined);
}

const MIN_FAILURES_TO_DESCRIBE = 3;

const TIME_INDEPENDENT_PATTERNS: readonly PatternName[] = ['always', 'some', 'by-kind', 'by-size'];

/**
 * True if every probe of a store failed, while every look-up of the nodes succeeded. The two alternate in the series, which would look
 * like outages of the store. Only the samples of the nodes' look-ups have an HTTP `exchange`.
 */
const failsOnlyForProbes = ({ site: [{ kind }], samples }: RequestSeries): boolean =>
  kind === 'store' && samples.every(({ failed, exchange }) => failed === (exchange === undefined));

export function patternOfClaim(view: RunView, claim: Claim): { readonly pattern?: PatternName; readonly fact?: string } {
  const { finding } = claim;
  const cases = casesWithIds(view, claim.explains);
  const failedCases = casesWithIds(view, claim.restsOn ?? claim.explains).filter(isFailedCase);
  const reportedPatterns = failedCases.flatMap((testCase) => patternReportedBy(testCase) ?? []);
  if (reportedPatterns[0] !== undefined && reportedPatterns.length >= failedCases.length / 2) return { pattern: reportedPatterns[0] };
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
  if (series === undefined || detected === undefined) return {};
  if (failsOnlyForProbes(series)) return { pattern: 'always' };
  // A merged run combines several runs with separate clocks. Patterns over time are not reliable then, so they become the plain `some`.
  const isReliable = view.record.merged === undefined || TIME_INDEPENDENT_PATTERNS.includes(detected.pattern);
  const pattern = isReliable ? detected.pattern : 'some';
  const failureCount = failuresIn(series.samples).length;
  const fact = describeFailures(series, detected);
  const isWorthStating = pattern === detected.pattern && pattern !== 'always' && failureCount >= MIN_FAILURES_TO_DESCRIBE;
  // A node's own errors look like failed look-ups, which says nothing about the store.
  const isAboutStore = finding.layer === 'database' || finding.layer === 'cache' || suspectsOfSeries(series)[0]?.factor === 'store';
  const namesHealthyStore = series.site.at(-1)?.kind === 'store' && !isAboutStore;
  return isWorthStating && !namesHealthyStore ? { pattern, fact } : { pattern };
}
