import { sortBy, sumBy } from 'es-toolkit';
import { casesWithIds, dataNumber, dataStrings, groupedBy, isFailedCase, isPassedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Spec } from '../../model/spec.js';
import type { Repetition } from '../../record/events.js';
import { maxOwnRequests } from '../../specs/cost.js';
import { expectedRejectionOf } from '../../specs/judge-rejection.js';
import { changesCluster } from '../../specs/permissions.js';
import { maxCostOnMembers, onlyChatOf } from '../../specs/run-on-members.js';
import type { Cause } from '../diagnosis.js';
import { isDirect } from '../facts/case-kinds.js';
import { decisiveChat } from '../facts/chats.js';
import { casesBySpec, specCases, specOfCase } from '../facts/spec-cases.js';
import { cachedResponseOf } from './cached-responses.js';
import { hasWrongReply, providersAtFault } from './equal-requests.js';
import { failsSometimes, isConfirmed, mayBeChance, passedAtFirst, rateOfRepeats } from './repeat-counts.js';

const MAX_ROUNDS = 5;
const MAX_ROUNDS_ON_MEMBERS = 4;
/** A round has at most this many failed tests, and as many controls. */
const TESTS_PER_SIDE = 2;
/** A slow test is repeated only as often as fits into this time. */
const MAX_WAIT_MS = 60_000;
/** This many specs that fail alike confirm each other. */
const SPECS_THAT_CONFIRM = 3;

const roundsOf = ({ record: { repeated = [] } }: RunView, { id }: JudgedCase, unchanged: true | undefined): number =>
  repeated.filter((round) => round.unchanged === unchanged && round.cells.includes(id)).length;

const hasTimeFor = (rounds: number, test: JudgedCase): boolean => rounds * dataNumber(test, 'latencyMs') <= MAX_WAIT_MS;

const reachesFailedProvider = (view: RunView, test: JudgedCase): boolean =>
  !view.ctx.cluster.allow.includes('harm') &&
  specCases(view).some((other) => dataStrings(other, 'failedProviders').some((provider) => providersOf(test).includes(provider)));

/** Failed logins lock an account, and rejected requests may get this client banned. */
const isSafeToRepeat = (spec: Spec): boolean =>
  !changesCluster(spec) &&
  !spec.steps.some(
    (step) => expectedRejectionOf(step) !== undefined || (step.action.kind === 'request' && step.action.body?.kind === 'form'),
  );

/** One failed stream or member of a route starts a cooldown. A plain direct chat does not, and the runner allows a node only one failure. */
function mayStartCooldown(view: RunView, test: JudgedCase): boolean {
  const chat = decisiveChat(view, test)?.request.chat;
  return (chat?.kind !== 'direct' || chat.stream === true) && reachesFailedProvider(view, test);
}

/** The balancer chooses another node each time, so its tests would blur a comparison of nodes. */
function preferDirect(tests: readonly JudgedCase[]): readonly JudgedCase[] {
  return tests.some(isDirect) ? tests.filter(isDirect) : tests;
}

/** The best control differs from a failed test in one factor. */
function controlsFor({ cell }: JudgedCase, tests: readonly JudgedCase[]): readonly JudgedCase[] {
  const distance = ({ cell: other }: JudgedCase): number => 2 * Number(other.identity !== cell.identity) + Number(other.node !== cell.node);
  return sortBy(preferDirect(tests.filter(isPassedCase)), [distance]).slice(0, TESTS_PER_SIDE);
}

const testsLike = (view: RunView, failure: JudgedCase | undefined): readonly JudgedCase[] =>
  casesBySpec(view).get(failure?.cell.part ?? '') ?? [];

/** Sends the failed tests of one spec again, beside controls. */
function besideControls(view: RunView, failures: readonly JudgedCase[], maxRequests: number): Repetition | undefined {
  const suspects = preferDirect(failures).slice(0, TESTS_PER_SIDE);
  const [first] = suspects;
  const spec = first && specOfCase(view, first);
  if (first === undefined || spec === undefined || !isSafeToRepeat(spec)) return undefined;
  const controls = controlsFor(first, testsLike(view, first));
  const rounds = roundsOf(view, first, true);
  const tests = [...suspects, ...controls];
  // The failure follows nothing if a control failed too, or if the suspects have passed more often than not.
  const { failed, of } = rateOfRepeats(suspects);
  const isRefuted = failures.some(passedAtFirst) || of - failed > (suspects.length * MAX_ROUNDS) / 2;
  const wereControlsSent = controls.length > 0 && rateOfRepeats(controls).of >= rounds;
  const isWithinBounds =
    rounds < MAX_ROUNDS && hasTimeFor(rounds + 1, first) && sumBy(tests, ({ cell }) => maxOwnRequests(view.ctx, spec, cell)) <= maxRequests;
  if (isRefuted || !wereControlsSent || !isWithinBounds || tests.some((test) => mayStartCooldown(view, test))) return undefined;
  return { cells: tests.map(({ id }) => id), unchanged: true };
}

/** Sends a chat with a wrong answer to each member of its route. If the answers vary, the members must differ alike in every round. */
function onMembers(view: RunView, failures: readonly JudgedCase[], maxRequests: number, isRequested: boolean): Repetition | undefined {
  const test = failures.find((one) => one.cell.entry === 'direct' && providersOf(one).length > 1 && hasWrongReply(view, one));
  const spec = test && specOfCase(view, test);
  const chat = spec && onlyChatOf(spec);
  if (test === undefined || spec === undefined || chat === undefined || reachesFailedProvider(view, test)) return undefined;
  const varies = failures.some(failsSometimes);
  // A member that rejects a stream would go into cooldown.
  if (!isRequested && (!varies || chat.action.fields['stream'] === true)) return undefined;
  const rounds = roundsOf(view, test, undefined);
  const hasSuspect = providersAtFault(view, test).length > 0;
  const isOpen = rounds === 0 ? !hasSuspect : hasSuspect && varies && rounds < MAX_ROUNDS_ON_MEMBERS;
  const isWithinBounds = maxCostOnMembers(view).requests <= maxRequests;
  return isOpen && isWithinBounds ? { cells: [test.id] } : undefined;
}

/**
 * Chooses the tests of specs that can tell a cause from its rivals, or from chance. One spec speaks for its cause.
 * @param comparesMembers whether a spec that fails every time is sent to the members of its route too
 */
export function specTestsToRepeat(
  view: RunView,
  causes: readonly Cause[],
  maxRequests: number,
  comparesMembers: boolean,
): Repetition | undefined {
  const ofSpecs = new Set(specCases(view));
  for (const { finding, cells, isCorrelation } of causes) {
    const hasRivals = finding.rivals.length > 0;
    if (!hasRivals && isCorrelation !== true) continue;
    const failed = casesWithIds(view, cells).filter((test) => ofSpecs.has(test) && isFailedCase(test) && !cachedResponseOf(view, test));
    const bySpec = [...groupedBy(failed, ({ cell }) => cell.part).values()];
    const [failures = []] = bySpec;
    const isInDoubt =
      (hasRivals || (bySpec.length < SPECS_THAT_CONFIRM && failures.every(mayBeChance))) &&
      !bySpec.some((ofSpec) => isConfirmed(ofSpec, testsLike(view, ofSpec[0])));
    const repetition =
      (isInDoubt ? besideControls(view, failures, maxRequests) : undefined) ?? onMembers(view, failures, maxRequests, comparesMembers);
    if (repetition !== undefined) return repetition;
  }
  return undefined;
}
