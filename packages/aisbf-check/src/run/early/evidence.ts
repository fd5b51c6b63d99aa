import { once } from 'es-toolkit';
import { groupProbesByComponent, isRedisMonitor, targetOf } from '../../changes/sources.js';
import type { Check } from '../../engine/check.js';
import { replay } from '../../engine/check-driver.js';
import { judgeCase } from '../../engine/judge-case.js';
import { notSentPlaceholder } from '../../engine/not-sent.js';
import { isTimingFailure } from '../../judge/observer/timing-failures.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Suspect } from '../../model/finding.js';
import type { RunSnapshot } from '../../runner/interim.js';

export interface InterimEvidence {
  /** The run as if it ended now, with provisional results for the test cases that have not ended. */
  readonly view: RunView;
  /** The final results of the test cases that have ended. */
  readonly ended: RunSnapshot['results'];
  /** True if no probe is pending. */
  readonly isIdle: boolean;
  /** Test cases that failed, provisionally or finally. */
  readonly failed: ReadonlySet<CaseId>;
  /** Test cases that did not pass and need no more probes. A test case is settled only once its test has a result for every node and identity. */
  readonly settled: ReadonlySet<CaseId>;
  /** The settled test cases that got a wrong response. This is stronger evidence than a late or inconclusive result, which can have many causes. */
  readonly wrong: ReadonlySet<CaseId>;
  /** The settled test cases that were late or timed out. */
  readonly late: ReadonlySet<CaseId>;
  readonly openChecks: ReadonlySet<string>;
  readonly openLayers: ReadonlySet<Check['layer']>;
  readonly silentComponents: () => readonly Suspect[];
}

const testKeyOf = ({ test: { check, part, route, entry } }: JudgedCase): string => JSON.stringify([check, part, route, entry]);

const hasWrongResponse = (judged: JudgedCase): boolean => judged.result.status === 'fail' && !isTimingFailure(judged);

const idsOf = (cases: readonly JudgedCase[]): ReadonlySet<CaseId> => new Set(cases.map(({ id }) => id));

/** Probes of our background monitor of Redis do not count as responses, because they have a result even if Redis is silent. */
const silentComponentsIn = (view: RunView): readonly Suspect[] =>
  groupProbesByComponent(view, targetOf)
    .filter(({ probes }) => probes.every((probe) => probe.outcome.kind === 'unanswered' || isRedisMonitor(probe)))
    .map(({ component }) => component);

export function collectEvidence(view: RunView, { results, isIdle }: RunSnapshot, checks: readonly Check[]): InterimEvidence {
  const { cases, responses } = view;
  const openCases = cases.filter(({ id }) => !results.has(id));
  const incompleteTests = new Set(openCases.filter(({ result }) => result.status === 'not-evaluated').map(testKeyOf));
  // Checks cache their work for each context object. This copy keeps `hasAllResponses` from using that cache.
  const ctx = { ...view.ctx };
  const hasAllResponses = ({ test }: JudgedCase): boolean =>
    checks.some((check) => {
      if (check.id !== test.check) return false;
      const { missing } = replay(judgeCase(check, test, ctx), responses, notSentPlaceholder);
      return missing === 0;
    });
  const isSettled = (judged: JudgedCase): boolean => {
    const { status } = judged.result;
    const isFailedOrInconclusive = status === 'fail' || status === 'unknown';
    if (!isFailedOrInconclusive || incompleteTests.has(testKeyOf(judged))) return false;
    return results.has(judged.id) || (hasWrongResponse(judged) && hasAllResponses(judged));
  };
  const settled = cases.filter(isSettled);
  const openChecks = new Set(openCases.map(({ test }) => test.check));
  return {
    view,
    ended: results,
    isIdle,
    failed: idsOf(cases.filter(({ result }) => result.status === 'fail')),
    settled: idsOf(settled),
    wrong: idsOf(settled.filter(hasWrongResponse)),
    late: idsOf(settled.filter(isTimingFailure)),
    openChecks,
    openLayers: new Set(checks.filter(({ id }) => openChecks.has(id)).map(({ layer }) => layer)),
    silentComponents: once(() => silentComponentsIn(view)),
  };
}
