import { sortBy, sumBy } from 'es-toolkit';
import { dataNumber, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Repetition } from '../../record/events.js';
import { maxOwnRequests } from '../../specs/cost.js';
import { isSafeToRepeat } from '../../specs/repeat-turns.js';
import { isDirect } from '../facts/case-kinds.js';
import { casesBySpec, specOfCase } from '../facts/spec-cases.js';
import { wrongMembersOf } from '../facts/tested-members.js';
import { countRounds, failedOnlyInRepeats, rateOfRepeats } from './repeat-counts.js';
import { mayStartCooldown } from './repeat-safety.js';

// One wrong reply on one node may be chance. To find out, the run repeats the failed tests of that spec in rounds, together with controls:
// tests of the same spec that passed, for example on another node. This file plans the next round.

const MAX_ROUNDS = 5;
/** A round has at most this many failed tests, and at most this many controls. */
const TESTS_PER_SIDE = 2;
/** A slow test is repeated only as often as fits into this time. */
const MAX_WAIT_MS = 60_000;

/** The balancer chooses another node each time, which would blur a comparison of nodes. Its tests are used only if there are no others. */
function preferDirect(tests: readonly JudgedCase[]): readonly JudgedCase[] {
  return tests.some(isDirect) ? tests.filter(isDirect) : tests;
}

/** Returns the passed tests that are most like a failed test. Another identity counts as a greater difference than another node. */
function controlsFor(failure: JudgedCase, testsOfSpec: readonly JudgedCase[]): readonly JudgedCase[] {
  const hasOtherIdentity = ({ test }: JudgedCase): number => Number(test.identity !== failure.test.identity);
  const hasOtherNode = ({ test }: JudgedCase): number => Number(test.node !== failure.test.node);
  const passes = preferDirect(testsOfSpec.filter(isPassedCase));
  return sortBy(passes, [hasOtherIdentity, hasOtherNode]).slice(0, TESTS_PER_SIDE);
}

/** True if these tests have already passed in more than half of all the repeats that they can get. */
function mostlyPassWhenRepeated(tests: readonly JudgedCase[]): boolean {
  const { failed, of: total } = rateOfRepeats(tests);
  const maxRepeats = tests.length * MAX_ROUNDS;
  return total - failed > maxRepeats / 2;
}

/**
 * Plans the next round for the failures of one spec. Returns undefined if another round is unsafe, pointless or over a limit.
 *
 * @example A spec gets a wrong reply on aisbf-2, and passes on aisbf-1 and aisbf-3. The round repeats all three tests.
 */
export function roundWithControls(view: RunView, failures: readonly JudgedCase[], maxRequests: number): Repetition | undefined {
  // A repeat through the route may reach another member, and each node has called a wrong member already.
  const throughRoute = failures.filter((judged) => wrongMembersOf([judged]).length === 0);
  const chosenFailures = preferDirect(throughRoute).slice(0, TESTS_PER_SIDE);
  const [failure] = chosenFailures;
  if (failure === undefined) return undefined;
  const spec = specOfCase(view, failure);
  if (spec === undefined || !isSafeToRepeat(spec)) return undefined;

  // Either of these shows that the failure is chance, so that more rounds would add nothing.
  const controlHasFailedToo = failures.some(failedOnlyInRepeats);
  if (controlHasFailedToo || mostlyPassWhenRepeated(chosenFailures)) return undefined;

  const controls = controlsFor(failure, casesBySpec(view).get(spec.name) ?? []);
  if (controls.length === 0) return undefined;
  // `unchanged` marks the rounds of this file, which send each test exactly as before.
  const roundsSoFar = countRounds(view, failure, 'unchanged');
  // Each round should have given at least one result of a control. If they get skipped instead, there is nothing to compare with.
  const controlResultCount = rateOfRepeats(controls).of;
  if (controlResultCount < roundsSoFar) return undefined;

  const totalWaitMs = (roundsSoFar + 1) * dataNumber(failure, 'latencyMs');
  if (roundsSoFar >= MAX_ROUNDS || totalWaitMs > MAX_WAIT_MS) return undefined;
  const tests = [...chosenFailures, ...controls];
  const requestCount = sumBy(tests, ({ test }) =>
    spec.isCommand ? dataNumber(failure, 'requestsOfRepeat') : maxOwnRequests(view.ctx, spec, test),
  );
  if (requestCount > maxRequests) return undefined;
  // Further failed calls could start a cooldown.
  if (tests.some((judged) => mayStartCooldown(view, judged))) return undefined;
  return { cells: tests.map(({ id }) => id), unchanged: true };
}
