import { maxBy, partition } from 'es-toolkit';
import type { Responses } from '../../checks/core/judging.js';
import { hasResponse, httpExchanges } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import { momentsOf } from '../../patterns/moments.js';
import { slownessOf } from '../../patterns/slowness.js';
import type { JudgedCase } from '../run-view.js';
import { observationsOf } from './timing-failures.js';
import { unresponsiveTargets } from './unresponsive-targets.js';

/** A component is an outlier if a busy machine alone would delay it this often with a lower probability than this. */
const SIGNIFICANCE_LEVEL = 0.005;
/** A component that was never on time is an outlier after this many failures, if they were not all simultaneous. */
const MIN_FAILURES_IF_ALWAYS_LATE = 3;

const NODE_PREFIX = 'node ';

/** Returns the components that a test case involves. */
function componentsOf({ cell, factors, verdict }: JudgedCase, seen: Responses): readonly string[] {
  const provider = factors.provider ?? verdict.factors?.provider;
  const store = observationsOf({ id: '', cell, factors, verdict }, seen)[0]?.question.kind;
  return [
    ...(factors.node === undefined ? [] : [`${NODE_PREFIX}${factors.node}`]),
    ...(provider === undefined ? [] : [`provider ${provider}`]),
    ...(cell.entry === 'balancer' ? ['balancer'] : []),
    ...(store === 'sql' || store === 'redis' ? [store] : []),
  ];
}

/** Counts simultaneous failures as one, because a single pause delays every request in flight. */
function countIndependentFailures(cases: readonly JudgedCase[], seen: Responses): number {
  const spans = cases.flatMap((testCase) => observationsOf(testCase, seen).slice(0, 1));
  return momentsOf(spans.map(({ atMs, durationMs }) => ({ fromMs: atMs, toMs: atMs + durationMs })));
}

/** Returns the upper tail of the binomial distribution: the probability of at least `hits` successes in `trials`. */
function binomialTail(hits: number, trials: number, chance: number): number {
  let [term, sum] = [(1 - chance) ** trials, 0];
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
    httpExchanges(seen.all()).flatMap(({ lost, path: [first] }) =>
      lost === 'refused' && first?.kind === 'node' ? `${NODE_PREFIX}${first.id}` : [],
    ),
  );

/** True if the slower half of a node's or the balancer's responses took at least 1 second, and far longer than that of the other targets. */
function isSlow(name: string, seen: Responses): boolean {
  const all = httpExchanges(seen.all())
    .filter(hasResponse)
    .toSorted((a, b) => a.tookMs - b.tookMs);
  const halves = partition(all, ({ request: { to } }) => name === (to.kind === 'node' ? `${NODE_PREFIX}${to.id}` : to.kind));
  const [own = [], others = []] = halves.map((sent) => sent.slice(sent.length / 2));
  return slownessOf(own, others, { fewest: 5, threshold: 'responseOnBusyMachine' }) !== undefined;
}

/** The late and the punctual test cases, with a test for whether one involves a component. */
interface TimedCases {
  readonly late: readonly JudgedCase[];
  readonly inTime: readonly JudgedCase[];
  readonly involves: (testCase: JudgedCase, name: string) => boolean;
  readonly seen: Responses;
}

/** Whether a component dropped a new connection, or was late so much more often than the others that this machine cannot be the reason. */
function isOutlier(name: string, { late, inTime, involves: isOf, seen }: TimedCases): boolean {
  const lateHere = late.filter((testCase) => isOf(testCase, name));
  const inTimeHere = inTime.filter((testCase) => isOf(testCase, name)).length;
  if (lateHere.some((testCase) => observationsOf(testCase, seen).some(losesNewConnection))) return true;
  const share = (lateHere.length + inTimeHere) / (late.length + inTime.length);
  if (share >= 1 || inTime.length === inTimeHere) return false;
  const here = countIndependentFailures(lateHere, seen);
  const elsewhere = countIndependentFailures(
    late.filter((testCase) => !isOf(testCase, name)),
    seen,
  );
  return (
    (inTimeHere === 0 && lateHere.length >= MIN_FAILURES_IF_ALWAYS_LATE && here > 1) ||
    binomialTail(here, here + elsewhere, share) < SIGNIFICANCE_LEVEL
  );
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
  const isOf = (testCase: JudgedCase, name: string): boolean => components.get(testCase)?.includes(name) === true;
  const names = new Set(late.flatMap((testCase) => components.get(testCase) ?? []));
  const silent = unresponsiveTargets(seen);
  const down = nodesThatWereDown(seen);
  const found = new Set([...names].filter((name) => isSlow(name, seen) || silent.has(name) || down.has(name)));
  for (let count = 0; count < MAX_FOUND; count += 1) {
    const unexplained = late.filter((testCase) => components.get(testCase)?.some((name) => found.has(name)) !== true);
    const worst = maxBy(
      [...names].filter((name) => !found.has(name) && isOutlier(name, { late: unexplained, inTime, involves: isOf, seen })),
      (name) => unexplained.filter((testCase) => isOf(testCase, name)).length,
    );
    if (worst === undefined) break;
    found.add(worst);
  }
  return found;
}

/** True if the test case involves any of the named components. */
export const involvesAnyComponent = (testCase: JudgedCase, names: ReadonlySet<string>, seen: Responses): boolean =>
  componentsOf(testCase, seen).some((name) => names.has(name));
