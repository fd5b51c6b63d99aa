import { maxBy, partition } from 'es-toolkit';
import { hasResponse, httpExchanges } from '../../contracts/exchange.js';
import type { Responses } from '../../engine/judging.js';
import type { Observation } from '../../model/observation.js';
import { detectConstantSlowness } from '../../patterns/slowness.js';
import { countSeparateIncidents } from '../../patterns/time-spans.js';
import type { JudgedCase } from '../run-view.js';
import { observationsOf } from './timing-failures.js';
import { unresponsiveTargets } from './unresponsive-targets.js';

// A busy probing machine delays the requests to all components alike. This file finds the outliers: components whose delays have another
// cause. Components are named by strings such as `node n1`, `provider p1`, `balancer`, `sql` and `redis`.

/** A component is an outlier if chance would produce its number of failures with a probability below this level. */
const SIGNIFICANCE_LEVEL = 0.005;
/** A component that was never on time is an outlier after this many failures, if they were not all simultaneous. */
const MIN_FAILURES_IF_ALWAYS_LATE = 3;

const NODE_PREFIX = 'node ';

function componentsOf(judged: JudgedCase, responses: Responses): readonly string[] {
  const { test, factors, result } = judged;
  const provider = factors.provider ?? result.factors?.provider;
  const firstRequest = observationsOf(judged, responses)[0]?.question;
  const requestKind = firstRequest?.kind;
  return [
    ...(factors.node === undefined ? [] : [`${NODE_PREFIX}${factors.node}`]),
    ...(provider === undefined ? [] : [`provider ${provider}`]),
    ...(test.entry === 'balancer' ? ['balancer'] : []),
    ...(requestKind === 'sql' || requestKind === 'redis' ? [requestKind] : []),
  ];
}

/** Counts simultaneous failures as one, because a single pause delays every request in flight. */
function countIndependentFailures(cases: readonly JudgedCase[], responses: Responses): number {
  const firstRequests = cases.flatMap((judged) => observationsOf(judged, responses).slice(0, 1));
  return countSeparateIncidents(firstRequests.map(({ atMs, durationMs }) => ({ fromMs: atMs, toMs: atMs + durationMs })));
}

/** Returns the upper tail of the binomial distribution: the probability of at least `hits` successes in `trials`. */
function binomialTail(hits: number, trials: number, chance: number): number {
  // `term` is the probability of exactly k successes.
  let term = (1 - chance) ** trials;
  let sum = 0;
  for (let k = 0; k <= trials; k++) {
    if (k >= hits) sum += term;
    term *= ((trials - k) / (k + 1)) * (chance / (1 - chance));
  }
  return sum;
}

/** True if a new (`fresh`) connection was dropped. A busy machine cannot cause that: it can only reuse a connection that has just been closed. */
const losesNewConnection = ({ question, outcome }: Observation): boolean =>
  question.kind === 'http' &&
  question.fresh === true &&
  outcome.kind === 'unanswered' &&
  (outcome.class === 'reset' || outcome.class === 'closed');

/** Returns the nodes that refused a connection. A busy machine does not cause refusals, so these nodes were down. */
const nodesThatWereDown = (responses: Responses): ReadonlySet<string> =>
  new Set(
    httpExchanges(responses.all())
      .filter(({ lost }) => lost === 'refused')
      .flatMap(({ path: [firstHop] }) => (firstHop?.kind === 'node' ? [`${NODE_PREFIX}${firstHop.id}`] : [])),
  );

const MIN_SLOW_RESPONSES = 5;

/** True if a node or the balancer is much slower than the other targets. Only the slower half of the responses on each side is compared. */
function isSlow(name: string, responses: Responses): boolean {
  const fastestFirst = httpExchanges(responses.all())
    .filter(hasResponse)
    .toSorted((a, b) => a.tookMs - b.tookMs);
  const [fromComponent, fromOtherTargets] = partition(fastestFirst, ({ request: { to } }) => {
    const targetName = to.kind === 'node' ? `${NODE_PREFIX}${to.id}` : to.kind;
    return targetName === name;
  });
  const slowerHalf = (sorted: typeof fastestFirst): typeof fastestFirst => sorted.slice(sorted.length / 2);
  const limits = { minResponses: MIN_SLOW_RESPONSES, threshold: 'responseOnBusyMachine' } as const;
  return detectConstantSlowness(slowerHalf(fromComponent), slowerHalf(fromOtherTargets), limits) !== undefined;
}

interface TimedCases {
  readonly late: readonly JudgedCase[];
  readonly inTime: readonly JudgedCase[];
  readonly involves: (judged: JudgedCase, name: string) => boolean;
  readonly responses: Responses;
}

/** Whether a component dropped a new connection, or was late so much more often than the others that this machine cannot be the reason. */
function isOutlier(name: string, { late, inTime, involves, responses }: TimedCases): boolean {
  const [lateHere, lateElsewhere] = partition(late, (judged) => involves(judged, name));
  const inTimeHere = inTime.filter((judged) => involves(judged, name)).length;
  if (lateHere.some((judged) => observationsOf(judged, responses).some(losesNewConnection))) return true;
  // By chance alone, the component's share of the failures would equal its share of the test cases.
  const shareOfCases = (lateHere.length + inTimeHere) / (late.length + inTime.length);
  const hasNothingToCompareWith = shareOfCases >= 1 || inTime.length === inTimeHere;
  if (hasNothingToCompareWith) return false;
  const failuresHere = countIndependentFailures(lateHere, responses);
  const failuresElsewhere = countIndependentFailures(lateElsewhere, responses);
  const isAlwaysLate = inTimeHere === 0 && lateHere.length >= MIN_FAILURES_IF_ALWAYS_LATE && failuresHere > 1;
  return isAlwaysLate || binomialTail(failuresHere, failuresHere + failuresElsewhere, shareOfCases) < SIGNIFICANCE_LEVEL;
}

/** Each round of the search finds one outlier and scans all test cases, so the rounds are limited. */
const MAX_ROUNDS = 20;

/**
 * Returns the components that were late or dropped connections significantly more often than the others.
 * Each round picks the outlier with the most failures, and sets its failures aside. A provider is then not blamed for a node that hangs.
 */
export function outlierComponents(late: readonly JudgedCase[], inTime: readonly JudgedCase[], responses: Responses): ReadonlySet<string> {
  const componentsByCase = new Map([...late, ...inTime].map((judged) => [judged, componentsOf(judged, responses)]));
  const involves = (judged: JudgedCase, name: string): boolean => componentsByCase.get(judged)?.includes(name) === true;
  const candidates = new Set(late.flatMap((judged) => componentsByCase.get(judged) ?? []));
  const unresponsive = unresponsiveTargets(responses);
  const down = nodesThatWereDown(responses);
  const outliers = new Set([...candidates].filter((name) => isSlow(name, responses) || unresponsive.has(name) || down.has(name)));
  const involvesOutlier = (judged: JudgedCase): boolean => componentsByCase.get(judged)?.some((name) => outliers.has(name)) === true;
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const unexplained = late.filter((judged) => !involvesOutlier(judged));
    const remainingCases: TimedCases = { late: unexplained, inTime, involves, responses };
    const newOutliers = [...candidates].filter((name) => !outliers.has(name) && isOutlier(name, remainingCases));
    const worst = maxBy(newOutliers, (name) => unexplained.filter((judged) => involves(judged, name)).length);
    if (worst === undefined) break;
    outliers.add(worst);
  }
  return outliers;
}

export const involvesAnyComponent = (judged: JudgedCase, names: ReadonlySet<string>, responses: Responses): boolean =>
  componentsOf(judged, responses).some((name) => names.has(name));
