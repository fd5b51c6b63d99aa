import { once } from 'es-toolkit';
import { isWatch, probesBy, targetOf } from '../../changes/sources.js';
import type { Check } from '../../checks/core/check.js';
import { replay } from '../../checks/core/check-driver.js';
import { judgeCase } from '../../checks/core/judge-case.js';
import { notSent } from '../../checks/core/not-sent.js';
import { isTimingFailure } from '../../judge/observer/timing-failures.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Suspect } from '../../model/finding.js';
import type { Interim } from '../../probe/interim.js';

/** What an unfinished run has shown so far. */
export interface InterimEvidence {
  /** The run as if it ended now, with provisional results for the test cases that have not ended. */
  readonly view: RunView;
  readonly ended: Interim['verdicts'];
  /** True if no probe is pending. */
  readonly isIdle: boolean;
  /** Test cases that failed, provisionally or finally. */
  readonly failed: ReadonlySet<CaseId>;
  /** Test cases that did not pass and need no more probes, where the same test has a result on every node and for every identity. */
  readonly settled: ReadonlySet<CaseId>;
  /** The settled test cases that got a wrong response. The others are inconclusive or late, which many causes can explain. */
  readonly wrong: ReadonlySet<CaseId>;
  /** The settled test cases that were late or timed out. */
  readonly late: ReadonlySet<CaseId>;
  /** The checks with test cases that have not ended, and their layers. */
  readonly openChecks: ReadonlySet<string>;
  readonly openLayers: ReadonlySet<Check['layer']>;
  /** Returns the components that have responded to no probe at all. */
  readonly silentComponents: () => readonly Suspect[];
}

/** Identifies a test regardless of node and identity. */
const testKeyOf = ({ cell }: JudgedCase): string => JSON.stringify([cell.check, cell.part, cell.route, cell.entry]);

const hasWrongResponse = (testCase: JudgedCase): boolean => testCase.verdict.status === 'fail' && !isTimingFailure(testCase);

const idsOf = (cases: readonly JudgedCase[]): ReadonlySet<CaseId> => new Set(cases.map(({ id }) => id));

const silentComponentsIn = (view: RunView): readonly Suspect[] =>
  probesBy(view, targetOf)
    .filter(({ probes }) => probes.every((probe) => probe.outcome.kind === 'unanswered' || isWatch(probe)))
    .map(({ component }) => component);

/** Sorts the results of an unfinished run by how far they can be relied on. */
export function collectEvidence(view: RunView, { verdicts: ended, isIdle }: Interim, checks: readonly Check[]): InterimEvidence {
  const open = view.cells.filter(({ id }) => !ended.has(id));
  const incompleteTests = new Set(open.filter(({ verdict }) => verdict.status === 'not-evaluated').map(testKeyOf));
  // Checks cache shared work by context, so the replay needs a context of its own.
  const ctx = { ...view.ctx };
  const hasAllResponses = ({ cell }: JudgedCase): boolean =>
    checks.some((check) => check.id === cell.check && replay(judgeCase(check, cell, ctx), view.seen, notSent).missing === 0);
  const isSettled = (testCase: JudgedCase): boolean => {
    const { status } = testCase.verdict;
    if ((status !== 'fail' && status !== 'unknown') || incompleteTests.has(testKeyOf(testCase))) return false;
    return ended.has(testCase.id) || (hasWrongResponse(testCase) && hasAllResponses(testCase));
  };
  const settled = view.cells.filter(isSettled);
  const openChecks = new Set(open.map(({ cell }) => cell.check));
  return {
    view,
    ended,
    isIdle,
    failed: idsOf(view.cells.filter(({ verdict }) => verdict.status === 'fail')),
    settled: idsOf(settled),
    wrong: idsOf(settled.filter(hasWrongResponse)),
    late: idsOf(settled.filter(isTimingFailure)),
    openChecks,
    openLayers: new Set(checks.filter(({ id }) => openChecks.has(id)).map(({ layer }) => layer)),
    silentComponents: once(() => silentComponentsIn(view)),
  };
}
