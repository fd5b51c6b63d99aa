import { maxBy, partition } from 'es-toolkit';
import type { Responses } from '../../checks/core/judging.js';
import { hasResponse, httpExchanges } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import { countSeparateIncidents } from '../../patterns/moments.js';
import { detectConstantSlowness } from '../../patterns/slowness.js';
import type { JudgedCase } from '../run-view.js';
import { observationsOf } from './timing-failures.js';
import { unresponsiveTargets } from './unresponsive-targets.js';

// A busy probing machine delays the requests to all components alike. This file finds the components whose delays it cannot explain.
// Components are named by strings such as `node n1`, `provider p1`, `balancer`, `sql` and `redis`. `seen` holds the run's observations:
// each is a request (`question`) with its outcome and timing.

/** A component is an outlier if the probability that chance alone gave it so many of the failures is below this level. */
const SIGNIFICANCE_LEVEL = 0.005;
/** A component that was never on time is an outlier after this many failures, if they were not all simultaneous. */
const MIN_FAILURES_IF_ALWAYS_LATE = 3;

const NODE_PREFIX = 'node ';

/** Returns the components that a test case involves. */
function componentsOf(testCase: JudgedCase, seen: Responses): readonly string[] {
  const { cell, factors, verdict } = testCase;
  const provider = factors.provider ?? verdict.factors?.provider;
  const requestKind = observationsOf(testCase, seen)[0]?.question.kind;
  return [
    ...(factors.node === undefined ? [] : [`${NODE_PREFIX}${factors.node}`]),
    ...(provider === undefined ? [] : [`provider ${provider}`]),
    ...(cell.entry === 'balancer' ? ['balancer'] : []),
    ...(requestKind === 'sql' || requestKind === 'redis' ? [requestKind] : []),
  ];
}

/** Counts simultaneous failures as one, because a single pause delays every request in flight. */
function countIndependentFailures(cases: readonly JudgedCase[], seen: Responses): number {
  const firstRequests = cases.flatMap((testCase) => observationsOf(testCase, seen).slice(0, 1));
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

/** A busy machine may reuse a connection that the other side has just closed, but it does not cause a new connection to be reset. */
const losesNewConnection = ({ question: request, outcome }: Observation): boolean =>
  request.kind === 'http' &&
  request.fresh === true &&
  outcome.kind === 'unanswered' &&
  (outcome.class === 'reset' || outcome.class === 'closed');

/** A busy machine does not cause refused connections either. Such a node was down, which also explains its lost connections. */
const nodesThatWereDown = (seen: Responses): ReadonlySet<string> =>
  new Set(
    httpExchanges(seen.all())
      .filter(({ lost: networkError }) => networkError === 'refused')
      .flatMap(({ path: [firstHop] }) => (firstHop?.kind === 'node' ? [`${NODE_PREFIX}${firstHop.id}`] : [])),
  );

const MIN_SLOW_RESPONSES = 5;

/** True if the slower half of a node's or the balancer's responses took at least 1 second, and far longer than that of the other targets. */
function isSlow(name: string, seen: Responses): boolean {
  const all = httpExchanges(seen.all())
    .filter(hasResponse)
    .toSorted((a, b) => a.tookMs - b.tookMs);
  const [own, others] = partition(all, ({ request: { to } }) => name === (to.kind === 'node' ? `${NODE_PREFIX}${to.id}` : to.kind));
  const slowerHalf = (sorted: typeof all): typeof all => sorted.slice(sorted.length / 2);
  return (
    detectConstantSlowness(slowerHalf(own), slowerHalf(others), { fewest: MIN_SLOW_RESPONSES, threshold: 'responseOnBusyMachine' }) !==
    undefined
  );
}

/** The late and the punctual test cases, with a test for whether one involves a component. */
interface TimedCases {
  readonly late: readonly JudgedCase[];
  readonly inTime: readonly JudgedCase[];
  readonly involves: (testCase: JudgedCase, name: string) => boolean;
  readonly seen: Responses;
}

/** Whether a component dropped a new connection, or was late so much more often than the others that this machine cannot be the reason. */
function isOutlier(name: string, { late, inTime, involves, seen }: TimedCases): boolean {
  const [lateHere, lateElsewhere] = partition(late, (testCase) => involves(testCase, name));
  const inTimeHere = inTime.filter((testCase) => involves(testCase, name)).length;
  if (lateHere.some((testCase) => observationsOf(testCase, seen).some(losesNewConnection))) return true;
  // By chance alone, the component's share of the failures would equal its share of the test cases.
  const shareOfCases = (lateHere.length + inTimeHere) / (late.length + inTime.length);
  const hasNothingToCompareWith = shareOfCases >= 1 || inTime.length === inTimeHere;
  if (hasNothingToCompareWith) return false;
  const failuresHere = countIndependentFailures(lateHere, seen);
  const failuresElsewhere = countIndependentFailures(lateElsewhere, seen);
  const isAlwaysLate = inTimeHere === 0 && lateHere.length >= MIN_FAILURES_IF_ALWAYS_LATE && failuresHere > 1;
  return isAlwaysLate || binomialTail(failuresHere, failuresHere + failuresElsewhere, shareOfCases) < SIGNIFICANCE_LEVEL;
}

/** The search stops after this many outliers, because each round scans all test cases. */
const MAX_FOUND = 20;

/**
 * Returns the components that were late or dropped connections significantly more often than the others. Load on the machine that runs the
 * tool cannot explain those, because it slows all components equally. Each round picks the outlier with the most failures and removes them,
 * so that a provider is not blamed for a node that hangs.
 */
export function outlierComponents(late: readonly JudgedCase[], inTime: readonly JudgedCase[], seen: Responses): ReadonlySet<string> {
  const components = new Map([...late, ...inTime].map((testCase) => [testCase, componentsOf(testCase, seen)]));
  const involvesComponent = (testCase: JudgedCase, name: string): boolean => components.get(testCase)?.includes(name) === true;
  const names = new Set(late.flatMap((testCase) => components.get(testCase) ?? []));
  const silent = unresponsiveTargets(seen);
  const down = nodesThatWereDown(seen);
  const found = new Set([...names].filter((name) => isSlow(name, seen) || silent.has(name) || down.has(name)));
  for (let count = 0; count < MAX_FOUND; count += 1) {
    const unexplained = late.filter((testCase) => components.get(testCase)?.some((name) => found.has(name)) !== true);
    const worst = maxBy(
      [...names].filter((name) => !found.has(name) && isOutlier(name, { late: unexplained, inTime, involves: involvesComponent, seen })),
      (name) => unexplained.filter((testCase) => involvesComponent(testCase, name)).length,
    );
    if (worst === undefined) break;
    found.add(worst);
  }
  return found;
}

/** True if the test case involves any of the named components. */
export const involvesAnyComponent = (testCase: JudgedCase, names: ReadonlySet<string>, seen: Responses): boolean =>
  componentsOf(testCase, seen).some((name) => names.has(name));
