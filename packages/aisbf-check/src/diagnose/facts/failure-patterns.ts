import { maxBy } from 'es-toolkit';
import { casesNamed, failed, failedWith, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { oncePer } from '../../model/once.js';
import type { Component } from '../../model/path.js';
import { PATTERN_NAMES, type PatternName } from '../../model/pattern-name.js';
import { describeFailures } from '../../patterns/describe-failures.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { failuresIn } from '../../patterns/sample.js';
import { type Series, seriesOf } from '../../patterns/series.js';
import type { Claim } from '../rule.js';

const seriesCache = new WeakMap<RunView['seen'], readonly Series[]>();

/** Returns the requests of a run as one series for each component and link. Filtered views of the same run share the result. */
export function seriesIn({ seen, ctx }: RunView): readonly Series[] {
  const series = seriesCache.get(seen) ?? seriesOf([...seen.all()], ctx.cluster);
  seriesCache.set(seen, series);
  return series;
}

export const seriesAt = (view: RunView, kind: Component['kind'], id: string | undefined): Series | undefined =>
  seriesIn(view).find(({ site }) => site.length === 1 && site[0].kind === kind && site[0].id === id);

export const patternOfSeries = oncePer(({ samples }: Series) => failurePatternOf(samples));

/** Returns the pattern in which the requests of a component fail, if there is one. */
export function patternAt(view: RunView, kind: Component['kind'], id: string | undefined): PatternName | undefined {
  const series = seriesAt(view, kind, id);
  return series && patternOfSeries(series)?.pattern;
}

const failedKeys = oncePer(({ samples }: Series) => new Set(failuresIn(samples).map(({ key }) => key)));

export const restsOn = ({ verdict }: JudgedCase, series: Series): boolean => verdict.evidence.some((key) => failedKeys(series).has(key));

const FACTORS = { balancer: 'entry', node: 'node', neighbour: 'environment', store: 'store', provider: 'provider' } as const;

/** Returns the suspects for a series. For a link to a store only the node is a suspect, because the store serves the other nodes. */
export const suspectsAt = ({ site }: Series): readonly Suspect[] =>
  site.flatMap(({ kind, id }, index) => (index > 0 && kind === 'store' ? [] : { factor: FACTORS[kind], level: id }));

export const isNamedBy = ({ finding: { culprits } }: Claim, series: Series): boolean =>
  suspectsAt(series).every(({ factor, level }) => culprits.some((one) => one.factor === factor && one.level === level));

/** Returns the pattern that a check derived from timings or contents, which failed requests cannot reveal. */
function concludedBy(testCase: JudgedCase): PatternName | undefined {
  if (text(testCase, 'pattern') === 'size') return 'by-size';
  if (text(testCase, 'pattern') === 'workers' && text(testCase, 'differsIn') !== 'errors') return 'by-worker';
  const named = text(testCase, 'delay') ?? text(testCase, 'failurePattern');
  return PATTERN_NAMES.find((name) => name === named) ?? (failedWith(testCase, 'too-slow') ? 'slow' : undefined);
}

const TIME_INDEPENDENT_PATTERNS: readonly PatternName[] = ['always', 'some', 'by-kind', 'by-size'];

/** Adds the failure pattern of its suspects (such as `always` or `by-size`) to a claim, which is a proposed finding. */
export function withPattern(view: RunView, claim: Claim): Claim {
  const { finding } = claim;
  const cases = casesNamed(view, claim.explains);
  const failedCases = casesNamed(view, claim.restsOn ?? claim.explains).filter(failed);
  const concluded = failedCases.flatMap((testCase) => concludedBy(testCase) ?? []);
  if (concluded[0] !== undefined && 2 * concluded.length >= failedCases.length)
    return { ...claim, finding: { ...finding, pattern: concluded[0] } };
  const isShared = finding.culprits.every(({ factor }) => factor === 'everything');
  const relevantSeries = seriesIn(view).filter(
    (candidate) =>
      (isShared ? candidate.site.at(-1)?.kind === 'node' : isNamedBy(claim, candidate)) &&
      cases.some((testCase) => restsOn(testCase, candidate)),
  );
  const series =
    relevantSeries.find((one) => !isShared && suspectsAt(one).length > 1) ?? maxBy(relevantSeries, (one) => failedKeys(one).size);
  const shown = series && patternOfSeries(series);
  if (series === undefined || shown === undefined) return claim;
  // The parts of a merged run have separate clocks, so patterns over time are not reliable there.
  const pattern = view.record.merged === undefined || TIME_INDEPENDENT_PATTERNS.includes(shown.pattern) ? shown.pattern : 'some';
  const failures = failuresIn(series.samples).length;
  const fact = describeFailures(series, shown);
  const isWorthStating = pattern === shown.pattern && pattern !== 'always' && failures > 2;
  return { ...claim, finding: { ...finding, facts: isWorthStating ? [...finding.facts, fact] : finding.facts, pattern } };
}
