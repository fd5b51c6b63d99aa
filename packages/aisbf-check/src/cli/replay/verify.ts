import { minBy, uniqBy } from 'es-toolkit';
import { providerControlsOf } from '../../diagnose/facts/controls.js';
import { failsRun } from '../../diagnose/policy/exit-code.js';
import { isSkippedForMissingSetting } from '../../engine/results.js';
import { casesWithIds, dataString, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf, identify, standsFor } from '../../model/fingerprint.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { Assessment } from '../../report/assessment.js';
import { accessThatShows, areTestedAgain, controlsThatShow, passedTests, showsRepair, testsThatShow } from '../../run/tested-again.js';
import type { ChosenFinding } from './chosen-findings.js';
import { type ReplayedCase, replayedCase } from './replayed-case.js';
import { successorsOf } from './successors.js';

export interface ReplayedFinding extends Pick<Finding, 'id' | 'title'>, Pick<ReplayedCase, 'outcome' | 'why'> {}

export interface Verification {
  readonly cases: readonly ReplayedCase[];
  /** A finding is left out if the filters selected only a part of it. */
  readonly findings: readonly ReplayedFinding[];
}

interface Runs {
  readonly recorded: Assessment;
  readonly replay: Assessment;
}

type Outcome = Pick<ReplayedCase, 'outcome' | 'why'>;

/** The worst of several repeats counts. */
const RANK_BY_STATUS = { fail: 0, unknown: 1, 'not-evaluated': 1, 'not-applicable': 1, pass: 2 } as const;
const TARGET_FIELDS = ['node', 'identity', 'route', 'entry'] as const;
const WORST_FIRST = ['still-fails', 'different', 'cannot-replay'] as const;

function repeatOf(testCase: JudgedCase, { recorded, replay }: Runs): JudgedCase | undefined {
  const ids = successorsOf(testCase, recorded.view.ctx.cluster, replay.view.ctx.cluster);
  const repeats = ids.map((id) => casesWithIds(replay.view, [id])[0]);
  return minBy(repeats, (repeat) => RANK_BY_STATUS[repeat?.verdict.status ?? 'unknown']);
}

/** A fault can fail a built-in test before that test finds out that it cannot run on this cluster. */
function isSkippedWhenHealthy({ cell }: JudgedCase, repeat: JudgedCase | undefined, { recorded, replay }: Runs): boolean {
  if (cell.check === SPECS_CHECK) return false;
  // A corrected identity, for example, has other tests on the same node.
  const isOfSameTarget = (other: JudgedCase): boolean => TARGET_FIELDS.every((field) => other.cell[field] === cell[field]);
  if (repeat === undefined) return replay.view.cells.filter(isOfSameTarget).some(showsRepair);
  if (showsRepair(repeat)) return false;
  const { allow } = replay.view.ctx.cluster;
  const because = dataString(repeat, 'because');
  if (because === 'effect-not-allowed') return recorded.view.ctx.cluster.allow.every((effect) => allow.includes(effect));
  return repeat.verdict.status === 'not-applicable' || because === 'not-a-caller' || isSkippedForMissingSetting(repeat.verdict);
}

/** The finding may be back although its tests pass, or may have moved to another suspect. */
function recurrenceOf(finding: Finding, { recorded, replay }: Runs): Outcome | undefined {
  const { findings } = replay.document;
  const same = findings.find((later) => standsFor(identify(later), fingerprintOf(finding)));
  const isOnlyWarning = same?.severity === 'warning' && finding.severity !== 'warning';
  if (same !== undefined && !isOnlyWarning) return { outcome: 'still-fails', why: '' };
  const known = new Set(recorded.document.findings.map(fingerprintOf));
  const moved = findings.find((later) => later.id === finding.id && failsRun(later) && !known.has(fingerprintOf(later)));
  return moved && { outcome: 'different', why: moved.title };
}

/** Returns why passing tests do not show the repair of a finding, or undefined if they do. */
function missingProof({ finding, cases, isPartial }: ChosenFinding, { recorded, replay }: Runs): string | undefined {
  // A provider that was taken out of its routes gets no control.
  const called = new Set(providerControlsOf(replay.view).map(({ provider }) => provider));
  const culprits = finding.culprits.filter(({ level }) => called.size === 0 || called.has(level));
  const controls = isPartial ? [] : controlsThatShow({ ...finding, culprits }, recorded.view);
  const passed = passedTests(replay);
  const missing = [...accessThatShows(finding, recorded.view, cases), ...controls].find((test) => !areTestedAgain([test], passed));
  if (missing !== undefined) return `this run could not use all that the recorded one did ${missing.spec}`;
  const { exitCode, findings } = replay.document;
  if (cases.length > 0 || exitCode === 0) return undefined;
  return `only a green run shows this repair: ${findings.find((later) => failsRun(later))?.title ?? 'this one is inconclusive'}`;
}

function verifyFinding(chosen: ChosenFinding, runs: Runs): Verification {
  const { finding, isPartial } = chosen;
  const recurrence = isPartial ? undefined : recurrenceOf(finding, runs);
  const why = missingProof(chosen, runs);
  const unproven: Outcome | undefined = why === undefined ? undefined : { outcome: 'cannot-replay', why };
  const isShownByOthers = !isPartial && areTestedAgain(testsThatShow(finding, runs.recorded), passedTests(runs.replay));
  const cases = chosen.cases.flatMap((testCase): readonly ReplayedCase[] => {
    const repeat = repeatOf(testCase, runs);
    if (isShownByOthers && isSkippedWhenHealthy(testCase, repeat, runs)) return [];
    const result = replayedCase(testCase, repeat);
    if (recurrence !== undefined && !isFailedCase(testCase)) return [{ ...result, outcome: recurrence.outcome }];
    return [result.outcome === 'fixed' ? { ...result, ...unproven } : result];
  });
  const worst = WORST_FIRST.find((wanted) => cases.some(({ outcome }) => outcome === wanted));
  const ofCases: Outcome | undefined = worst && { outcome: worst, why: '' };
  const outcome: Outcome = recurrence ?? ofCases ?? unproven ?? { outcome: 'fixed', why: '' };
  return { cases, findings: isPartial ? [] : [{ id: finding.id, title: finding.title, ...outcome }] };
}

/** @param otherCases failed test cases that belong to no finding */
export function verify(chosen: readonly ChosenFinding[], otherCases: readonly JudgedCase[], runs: Runs): Verification {
  const parts = chosen.map((one) => verifyFinding(one, runs));
  const cases = [...parts.flatMap((part) => part.cases), ...otherCases.map((testCase) => replayedCase(testCase, repeatOf(testCase, runs)))];
  return { cases: uniqBy(cases, ({ id }) => id), findings: parts.flatMap(({ findings }) => findings) };
}
