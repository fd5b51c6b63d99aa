import { maxBy, partition } from 'es-toolkit';
import type { Responses } from '../../checks/core/judging.js';
import { hasResponse, httpExchanges } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import { momentsOf } from '../../patterns/moments.js';
import { slownessOf } from '../../patterns/slowness.js';
import type { JudgedCase } from '../run-view.js';
import { silentPlaces } from './silent-places.js';
import { observationsOf } from './time-verdicts.js';

/** How probable it may be that a busy machine alone hits one component so often. */
const CHANCE = 0.005;
/** So many failures, at more than one moment, and not one response in time are no chance either. */
const NEVER_IN_TIME = 3;

const NODE = 'node ';

/** What a test case has to do with: a busy machine is late with all of them alike. */
function componentsOf({ cell, factors, verdict }: JudgedCase, seen: Responses): readonly string[] {
  const provider = factors.provider ?? verdict.factors?.provider;
  const store = observationsOf({ id: '', cell, factors, verdict }, seen)[0]?.question.kind;
  return [
    ...(factors.node === undefined ? [] : [`${NODE}${factors.node}`]),
    ...(provider === undefined ? [] : [`provider ${provider}`]),
    ...(cell.entry === 'balancer' ? ['balancer'] : []),
    ...(store === 'sql' || store === 'redis' ? [store] : []),
  ];
}

/** How many of the failures lie at moments of their own: a single pause makes everything late that is under way. */
function moments(cases: readonly JudgedCase[], seen: Responses): number {
  const spans = cases.flatMap((testCase) => observationsOf(testCase, seen).slice(0, 1));
  return momentsOf(spans.map(({ atMs, durationMs }) => ({ fromMs: atMs, toMs: atMs + durationMs })));
}

/** Probability of at least `hits` of `all`, each with that chance. */
function atLeast(hits: number, all: number, chance: number): number {
  let [term, sum] = [(1 - chance) ** all, 0];
  for (let k = 0; k <= all; k++) {
    if (k >= hits) sum += term;
    term *= ((all - k) / (k + 1)) * (chance / (1 - chance));
  }
  return sum;
}

/** A busy machine is late, and may send on a connection that the other side has just closed. It does not reset a new one. */
const losesNewConnection = ({ question: request, outcome }: Observation): boolean =>
  request.kind === 'http' &&
  request.fresh === true &&
  outcome.kind === 'unanswered' &&
  (outcome.class === 'reset' || outcome.class === 'closed');

/** Nor does it refuse one: that node was down, which also explains the connections that it lost. */
const nodesThatWereDown = (seen: Responses): ReadonlySet<string> =>
  new Set(
    httpExchanges(seen.all()).flatMap(({ lost, path: [first] }) =>
      lost === 'refused' && first?.kind === 'node' ? `${NODE}${first.id}` : [],
    ),
  );

/** Whether the slower half of what a node or the balancer responded to took a second, and many times as long as that of the others. */
function isSlow(name: string, seen: Responses): boolean {
  const all = httpExchanges(seen.all())
    .filter(hasResponse)
    .toSorted((a, b) => a.tookMs - b.tookMs);
  const halves = partition(all, ({ request: { to } }) => name === (to.kind === 'node' ? `${NODE}${to.id}` : to.kind));
  const [own = [], others = []] = halves.map((sent) => sent.slice(sent.length / 2));
  return slownessOf(own, others, { fewest: 5, threshold: 'responseOnBusyMachine' }) !== undefined;
}

/** Late test cases and those in time, each with its components. */
interface TimedCases {
  readonly late: readonly JudgedCase[];
  readonly inTime: readonly JudgedCase[];
  readonly isOf: (testCase: JudgedCase, name: string) => boolean;
  readonly seen: Responses;
}

/** Whether a component dropped a new connection, or was late so much more often than the others that this machine cannot be the reason. */
function standsOut(name: string, { late, inTime, isOf, seen }: TimedCases): boolean {
  const lateHere = late.filter((testCase) => isOf(testCase, name));
  const inTimeHere = inTime.filter((testCase) => isOf(testCase, name)).length;
  if (lateHere.some((testCase) => observationsOf(testCase, seen).some(losesNewConnection))) return true;
  const share = (lateHere.length + inTimeHere) / (late.length + inTime.length);
  if (share >= 1 || inTime.length === inTimeHere) return false;
  const here = moments(lateHere, seen);
  const elsewhere = moments(
    late.filter((testCase) => !isOf(testCase, name)),
    seen,
  );
  return (inTimeHere === 0 && lateHere.length >= NEVER_IN_TIME && here > 1) || atLeast(here, here + elsewhere, share) < CHANCE;
}

/** Where so many components stand out, the others are looked at no more: each takes a look at everything. */
const MAX_FOUND = 20;

/**
 * Components that were late or dropped connections so much more often than the others that this machine cannot be the reason: it is as slow with
 * all of them. The one with the most failures first; what it explains says nothing of the others, so that a provider is not late for a node
 * that hangs.
 */
export function componentsThatStandOut(late: readonly JudgedCase[], inTime: readonly JudgedCase[], seen: Responses): ReadonlySet<string> {
  const components = new Map([...late, ...inTime].map((testCase) => [testCase, componentsOf(testCase, seen)]));
  const isOf = (testCase: JudgedCase, name: string): boolean => components.get(testCase)?.includes(name) === true;
  const names = new Set(late.flatMap((testCase) => components.get(testCase) ?? []));
  const silent = silentPlaces(seen);
  const down = nodesThatWereDown(seen);
  const found = new Set([...names].filter((name) => isSlow(name, seen) || silent.has(name) || down.has(name)));
  for (let count = 0; count < MAX_FOUND; count += 1) {
    const rest = late.filter((testCase) => components.get(testCase)?.some((name) => found.has(name)) !== true);
    const most = maxBy(
      [...names].filter((name) => !found.has(name) && standsOut(name, { late: rest, inTime, isOf, seen })),
      (name) => rest.filter((testCase) => isOf(testCase, name)).length,
    );
    if (most === undefined) break;
    found.add(most);
  }
  return found;
}

/** Whether a test case is one of a component that stands out. */
export const isOfAny = (testCase: JudgedCase, names: ReadonlySet<string>, seen: Responses): boolean =>
  componentsOf(testCase, seen).some((name) => names.has(name));
