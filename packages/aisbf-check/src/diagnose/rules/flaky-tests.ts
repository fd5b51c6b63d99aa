import { uniqBy } from 'es-toolkit';
import { cameLate } from '../../judge/observer/timing-failures.js';
import { casesNamed, casesOf, count, groupedBy, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName, Suspect } from '../../model/finding.js';
import { inFull } from '../describe/suspect-names.js';
import { involvesSuspects } from '../facts/factors.js';
import { everything } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

/** Fewer flaky tests of one check are only a remark. */
const MIN_FLAKY_TESTS = 4;

const LEVELS_OF: readonly (readonly [FactorName, (testCase: JudgedCase) => readonly string[]])[] = [
  ['node', ({ cell }) => (cell.node === undefined ? [] : [cell.node])],
  ['entry', ({ cell }) => (cell.entry === 'balancer' ? ['balancer'] : [])],
  ['provider', providersOf],
  ['route', ({ cell }) => (cell.route === undefined ? [] : [cell.route])],
  ['identity', ({ cell }) => (cell.identity === undefined ? [] : [cell.identity])],
];

/** Returns the components that take part in every flaky test of a check, but not in every test of it. */
function sharedBy(flaky: readonly JudgedCase[], all: readonly JudgedCase[]): readonly Suspect[] {
  return LEVELS_OF.flatMap(([factor, levelsOf]) => {
    const isIn = (cases: readonly JudgedCase[], level: string): boolean => cases.every((testCase) => levelsOf(testCase).includes(level));
    return unique(flaky.flatMap(levelsOf))
      .filter((level) => isIn(flaky, level) && !isIn(all, level))
      .map((level) => ({ factor, level }));
  });
}

/** A process that waits for the processor half of the time measures twice the latency, which says nothing about the cluster. */
function isLateFromLoad({ record }: RunView, testCase: JudgedCase): boolean {
  const limitMs = count(testCase, 'max');
  return limitMs > 0 && count(testCase, 'ms') * (1 - (record.ended?.observer?.waitingShare ?? 0)) <= limitMs;
}

/** A component that is reported as slow or stalling also delays some first tries, so these need no finding of their own. */
const isLateFrom = (testCase: JudgedCase, delays: readonly Claim[]): boolean =>
  count(testCase, 'max') > 0 && delays.some(({ finding }) => involvesSuspects(testCase, finding.culprits));

function claimFor(view: RunView, check: string, flaky: readonly JudgedCase[]): Claim {
  const shared = sharedBy(flaky, casesOf(view, check));
  const names = shared.map(({ factor, level }) => (factor === 'entry' ? 'the balancer' : `${factor} ${level}`));
  return makeClaim('flaky-tests', {
    finding: { id: 'tests-flaky', values: { count: flaky.length, check } },
    suspects: shared.length === 0 ? [everything] : shared,
    attribution: shared.length === 0 ? 'unattributed' : 'ambiguous',
    facts: [
      shared.length === 0 ? 'they share no node, provider, route or identity' : `all of them share ${inFull(names)}`,
      ...flaky.slice(0, 1).map(({ id, verdict }) => `${id}: ${verdict.reason}`),
    ],
    next: `aisbf-check explain ${check}`,
    explains: flaky,
  });
}

/** Returns a warning for each check with many tests that passed only at the second try, and that no other finding explains. */
export function claimsForFlakyTests(view: RunView, known: readonly Claim[]): readonly Claim[] {
  if (view.vantages !== undefined) {
    const claims = view.vantages.flatMap((vantage) => claimsForFlakyTests(vantage, known));
    return uniqBy(claims, ({ finding }) => JSON.stringify(finding.culprits));
  }
  const explained = new Set(known.flatMap(({ explains }) => explains));
  const delays = known.filter(({ explains }) => casesNamed(view, explains).some(cameLate));
  const flaky = view.cells.filter(
    (testCase) =>
      testCase.verdict.flaky === true && !explained.has(testCase.id) && !isLateFromLoad(view, testCase) && !isLateFrom(testCase, delays),
  );
  return [...groupedBy(flaky, ({ cell }) => cell.check)].flatMap(([check, cases]) =>
    cases.length < MIN_FLAKY_TESTS ? [] : claimFor(view, check, cases),
  );
}
