import { intersectionWith, isEqual, minBy, pick, uniqBy } from 'es-toolkit';
import { joinAllNames } from '../../diagnose/phrases/suspect-names.js';
import { isSkippedForMissingSetting } from '../../engine/results.js';
import { casesWithIds, dataString, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf, identify, standsFor } from '../../model/fingerprint.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { Assessment } from '../../report/assessment.js';
import { describeMissingResults, type Inconclusive } from '../../report/inconclusive.js';
import { chosenRun, earlierFinding, type FindingState, findingStateIn } from '../../run/repair/finding-state.js';
import type { NodeChanges } from '../../run/repair/node-changes.js';
import {
  accessThatShows,
  areTestedAgain,
  casesOfFinding,
  controlsThatShow,
  isLeftOpen,
  passedTests,
  showsRepair,
  testNameOf,
  testsOnNodes,
} from '../../run/tested-again.js';
import { failsRun } from '../../verdict/exit-code.js';
import { isResultOwed } from '../../verdict/owed-tests.js';
import { type CaseFilters, type ChosenFinding, isWanted } from './chosen-findings.js';
import { type ReplayedCase, replayedCase } from './replayed-case.js';
import { nodeChangesBetween, successorsOf } from './successors.js';

export interface ReplayedFinding extends Pick<Finding, 'id' | 'title'>, Pick<ReplayedCase, 'outcome' | 'why'> {}

export interface Verification {
  readonly cases: readonly ReplayedCase[];
  /** A finding is left out if the filters selected only a part of it. */
  readonly findings: readonly ReplayedFinding[];
  /** The errors in tests that the recorded run did not fail. */
  readonly newErrors: readonly Pick<Finding, 'id' | 'title'>[];
  /** The declared tests that have no result, by check. It is absent if there are none. */
  readonly inconclusive?: readonly Inconclusive[];
}

interface Runs {
  readonly recorded: Assessment;
  readonly replay: Assessment;
  readonly nodes: NodeChanges;
}

type Outcome = Pick<ReplayedCase, 'outcome' | 'why'>;

/** The worst of several repeats counts. */
const RANK_BY_STATUS = { fail: 0, unknown: 1, 'not-evaluated': 1, 'not-applicable': 1, pass: 2 } as const;
const TARGET_FIELDS = ['node', 'identity', 'route', 'entry'] as const;
const WORST_FIRST = ['still-fails', 'different', 'cannot-replay'] as const;

function repeatOf({ test }: JudgedCase, { replay, nodes }: Runs): JudgedCase | undefined {
  const repeats = successorsOf(test, nodes).map((successor) => casesWithIds(replay.view, [caseId(successor)])[0]);
  return minBy(repeats, (repeat) => RANK_BY_STATUS[repeat?.result.status ?? 'unknown']);
}

/** A fault can fail a built-in test before that test finds out that it cannot run on this cluster. */
function isSkippedWhenHealthy({ test }: JudgedCase, repeat: JudgedCase | undefined, { recorded, replay, nodes }: Runs): boolean {
  if (test.check === SPECS_CHECK) return false;
  // A corrected identity, for example, has other tests on the same node.
  const targets = successorsOf(test, nodes);
  const isOfSameTarget = (other: JudgedCase): boolean =>
    targets.some((target) => TARGET_FIELDS.every((field) => other.test[field] === target[field]));
  if (repeat === undefined) return replay.view.cases.filter(isOfSameTarget).some(showsRepair);
  if (showsRepair(repeat) || isResultOwed(repeat, replay.view)) return false;
  const { allow } = replay.view.ctx.cluster;
  const because = dataString(repeat, 'because');
  if (because === 'effect-not-allowed') return recorded.view.ctx.cluster.allow.every((effect) => allow.includes(effect));
  return repeat.result.status === 'not-applicable' || because === 'not-a-caller' || isSkippedForMissingSetting(repeat.result);
}

/** With two faults, a test that was counted for the repaired one may go on failing because of the other. */
function hasOtherCause(repeat: JudgedCase | undefined, { culprits }: Finding, { replay }: Runs): boolean {
  const blamesOthers = (cause: Finding): boolean =>
    cause.culprits.some(({ factor }) => factor !== 'spec' && factor !== 'everything') &&
    intersectionWith(cause.culprits, culprits, isEqual).length === 0;
  return repeat !== undefined && replay.causes.get(repeat.id)?.every(blamesOthers) === true;
}

function stateOf({ finding, cases }: ChosenFinding, runs: Runs): FindingState {
  const { recorded, replay } = runs;
  const asSevere = replay.document.findings.filter(({ severity }) => severity !== 'warning' || finding.severity === 'warning');
  const later = chosenRun(replay, asSevere);
  // Another fault can fail the same test on the same node, as another identity.
  const passedRepeats = cases.flatMap((judged) => repeatOf(judged, runs) ?? []).filter(showsRepair);
  const passed = [...later.passed, ...testsOnNodes(replay.view, passedRepeats)];
  return findingStateIn({ ...later, passed }, earlierFinding(finding, recorded));
}

const providerRecurrenceOf = (found: FindingState): string | undefined =>
  found.state === 'ongoing' && found.failedAgain ? `${joinAllNames(found.failedAgain)} failed again in the same way` : undefined;

/** The finding may be back although its tests pass, or may have moved to another suspect. */
function recurrenceOf(finding: Finding, found: FindingState, { recorded, replay }: Runs): Outcome | undefined {
  if (found.state === 'ongoing') return { outcome: 'still-fails', why: providerRecurrenceOf(found) ?? '' };
  const known = new Set(recorded.document.findings.map(fingerprintOf));
  const moved = replay.document.findings.find((later) => later.id === finding.id && failsRun(later) && !known.has(fingerprintOf(later)));
  return moved && { outcome: 'different', why: moved.title };
}

/** Returns why passing tests do not show the repair of a finding, or undefined if they do. */
function missingProof({ finding, cases }: ChosenFinding, found: FindingState | undefined, runs: Runs): string | undefined {
  const { recorded, replay } = runs;
  const isUntested = found?.state === 'untested';
  if (isUntested && found.unready !== undefined)
    return `${joinAllNames(found.unready)} left DNS, as a pod does that is not ready. Only a new pod rules that out. If you scaled down, set count to the new number`;
  if (isUntested && found.unproven !== undefined)
    return `the members take turns, and this run got no reply to judge from ${joinAllNames(found.unproven)}`;
  const recurrence = found && providerRecurrenceOf(found);
  const controls = isUntested || recurrence !== undefined ? controlsThatShow(finding, recorded.view) : [];
  const needed = [...accessThatShows(finding, recorded.view, cases), ...controls];
  const missing = needed.find((test) => !areTestedAgain([test], passedTests(replay)));
  if (missing !== undefined) return `this run could not use all that the recorded one did ${missing.spec}`;
  if (recurrence !== undefined) return `it may have passed by chance: ${recurrence}`;
  const names = new Set(cases.map(({ test }) => testNameOf(recorded.view, test)));
  const open = replay.view.cases.find(
    (judged) => isUntested && isLeftOpen(judged, replay) && names.has(testNameOf(replay.view, judged.test)),
  );
  if (open !== undefined) return `${testNameOf(replay.view, open.test)} has no result on ${open.test.node ?? 'the balancer'}`;
  const { exitCode, findings } = replay.document;
  if (cases.length > 0 || exitCode === 0) return undefined;
  return `only a green run shows this repair: ${findings.find((later) => failsRun(later))?.title ?? 'this one is inconclusive'}`;
}

function outcomeOf(found: FindingState): Outcome {
  if (found.state === 'removed') return { outcome: 'fixed', why: `removed or replaced: ${joinAllNames(found.removed)}` };
  if (found.state === 'fixed') return { outcome: 'fixed', why: '' };
  return { outcome: 'cannot-replay', why: 'a replacement counts only if the tests pass on all that remains in the same cluster file' };
}

function verifyFinding(chosen: ChosenFinding, runs: Runs): Pick<Verification, 'cases' | 'findings'> {
  const { finding } = chosen;
  const found = chosen.isPartial ? undefined : stateOf(chosen, runs);
  const recurrence = found && recurrenceOf(finding, found, runs);
  const why = missingProof(chosen, found, runs);
  const unproven: Outcome | undefined = why === undefined ? undefined : { outcome: 'cannot-replay', why };
  const isResolved = found?.state === 'fixed' || found?.state === 'removed';
  const resultOf = (judged: JudgedCase): ReplayedCase => {
    const result = replayedCase(judged, repeatOf(judged, runs), finding);
    if (recurrence !== undefined && !isFailedCase(judged)) return { ...result, outcome: recurrence.outcome };
    return result.outcome === 'fixed' ? { ...result, ...unproven } : result;
  };
  const shown = chosen.cases.filter((judged) => !(isResolved && isSkippedWhenHealthy(judged, repeatOf(judged, runs), runs)));
  const cases = shown.map(resultOf);
  if (found === undefined) return { cases, findings: [] };
  const deciding = shown.filter((judged) => !(isResolved && hasOtherCause(repeatOf(judged, runs), finding, runs))).map(resultOf);
  const worst = WORST_FIRST.find((wanted) => deciding.some(({ outcome }) => outcome === wanted));
  const outcome = recurrence ?? (worst && { outcome: worst, why: '' }) ?? unproven ?? outcomeOf(found);
  return { cases, findings: [{ id: finding.id, title: finding.title, ...outcome }] };
}

/** A replay has fewer tests than the record, and may name a known failure differently. So an error is new only with a new failure. */
function newErrorsOf({ recorded, replay, nodes }: Runs): readonly Finding[] {
  const troubled = recorded.view.cases.filter((judged) => isFailedCase(judged) || recorded.causes.has(judged.id));
  const knownIds = new Set(troubled.flatMap(({ test }) => successorsOf(test, nodes)).map(caseId));
  const knownErrors = recorded.document.findings.filter((finding) => failsRun(finding)).map(identify);
  return replay.document.findings
    .filter((finding) => failsRun(finding) && !knownErrors.some((known) => standsFor(known, fingerprintOf(finding))))
    .filter((finding) => casesOfFinding(finding, replay).some((judged) => isFailedCase(judged) && !knownIds.has(judged.id)));
}

function missingResultsOf({ view, standings }: Assessment, filters: CaseFilters): readonly Inconclusive[] {
  const owed = view.cases.filter(
    (judged) => standings?.get(judged.id) === 'noResult' && isResultOwed(judged, view) && isWanted(judged, filters),
  );
  return describeMissingResults(view, view.checks ?? [], owed);
}

/** @param otherCases failed test cases that belong to no finding */
export function verify(
  chosen: readonly ChosenFinding[],
  otherCases: readonly JudgedCase[],
  { recorded, replay }: Omit<Runs, 'nodes'>,
  filters: CaseFilters = {},
): Verification {
  const runs = { recorded, replay, nodes: nodeChangesBetween(recorded.view.ctx.cluster, replay.view.ctx.cluster) };
  const parts = chosen.map((one) => verifyFinding(one, runs));
  const cases = [...parts.flatMap((part) => part.cases), ...otherCases.map((judged) => replayedCase(judged, repeatOf(judged, runs)))];
  const inconclusive = missingResultsOf(replay, filters);
  return {
    cases: uniqBy(cases, ({ id }) => id),
    findings: parts.flatMap(({ findings }) => findings),
    newErrors: newErrorsOf(runs).map((finding) => pick(finding, ['id', 'title'])),
    ...(inconclusive.length > 0 && { inconclusive }),
  };
}

export const isFixed = ({ outcome }: Pick<ReplayedCase, 'outcome'>): boolean => outcome === 'fixed';

export function exitCodeOf({ cases, findings, newErrors, inconclusive = [] }: Verification): 0 | 1 | 2 {
  const unfixed = [...cases, ...findings].filter((one) => !isFixed(one));
  const isBroken = newErrors.length > 0 || unfixed.some(({ outcome }) => outcome !== 'cannot-replay');
  if (!isBroken && inconclusive.length > 0) return 2;
  return isBroken || unfixed.length > 0 ? 1 : 0;
}
