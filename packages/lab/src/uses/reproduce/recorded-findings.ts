import type { Assessment, CaseId, Finding, RunView } from 'aisbf-check/runs';
import { checksThatShow } from 'aisbf-check/runs';
import { difference, intersection, uniq } from 'es-toolkit';
import { failsOnOwnCooldown } from './cooldowns.js';
import { failureOf, type RecordedFailure } from './likeness.js';
import { isHeldBackByRetired, metOthersCooldown, retiredMembers } from './retired-members.js';
import { type DiagnosisKind, diagnosisKindOf } from './same-diagnosis.js';
import { isFailedChat, isSpecCase, isUnsent, type JudgedCase } from './spec-failures.js';

export interface RecordedFinding {
  readonly finding: Finding;
  readonly kind: DiagnosisKind;
  /** Whether it decides the result. Beside an error, warnings and waived findings do not. */
  readonly isMain: boolean;
  readonly cases: readonly JudgedCase[];
  readonly failures: readonly RecordedFailure[];
}

/** What a lab is compared with. */
export interface RecordedResults {
  readonly findings: readonly RecordedFinding[];
  readonly passed: ReadonlySet<CaseId>;
  /** The ids of the checks that got a result. */
  readonly checks: readonly string[];
  /** Those of them that the findings rest on. */
  readonly failingChecks: readonly string[];
}

export const isSteadyPattern = (pattern: Finding['pattern']): boolean =>
  [undefined, 'always', 'by-kind', 'by-size', 'slow'].includes(pattern);

const withStatus = (cases: readonly JudgedCase[], status: string): readonly JudgedCase[] =>
  cases.filter(({ result }) => result.status === status);

/** A comparison may lack a majority only because a node did not respond. So it counts only if its check has no other failure. */
function withoutLostVotes(view: RunView, failed: readonly JudgedCase[]): readonly JudgedCase[] {
  const lacksVote = ({ test, result }: JudgedCase): boolean =>
    result.code === 'differs-no-majority' &&
    view.cases.some((other) => other.result.code === 'no-answer' && other.test.check === test.check && other.test.part === test.part);
  return failed.filter((one) => !lacksVote(one) || failed.every((other) => other.test.check !== one.test.check || lacksVote(other)));
}

/** Returns the specs that failed nowhere, but were held back on a node where one of these test cases had a failed chat. */
function heldBackBy(view: RunView, cases: readonly JudgedCase[]): readonly JudgedCase[] {
  const chats = cases.flatMap(({ result }) => result.evidence.flatMap((key) => view.responses.get(key) ?? [])).filter(isFailedChat);
  const failedSpecs = withStatus(view.cases.filter(isSpecCase), 'fail').map(({ test }) => test.part);
  return view.cases
    .filter(isUnsent)
    .filter(({ test }) => !failedSpecs.includes(test.part) && chats.some(({ question }) => question.factors.node === test.node));
}

/**
 * @param unrunnable the names of specs that no lab can run. Their failures count only for a finding that has no others.
 * @param sendsAllSpecs whether the lab also sends the specs that the run held back. They then count as failed.
 */
export function recordedResults(
  { view, document, causes, wordings }: Assessment,
  unrunnable: readonly string[],
  sendsAllSpecs = false,
): RecordedResults {
  const isError = ({ severity, waived }: Finding): boolean => severity !== 'warning' && waived === null;
  const failedOnNodes = withStatus(view.cases, 'fail').filter(({ test }) => test.entry === 'direct');
  const passedOnNodes = withStatus(view.cases, 'pass').filter(({ test }) => test.entry === 'direct');
  // If a test fails on only some nodes, its result at the balancer depends on the node that was picked.
  const dependsOnPick = ({ test }: JudgedCase): boolean =>
    test.entry === 'balancer' &&
    [failedOnNodes, passedOnNodes].every((cases) =>
      cases.some(({ test: other }) => other.check === test.check && other.route === test.route && other.part === test.part),
    );
  const retired = retiredMembers(view);
  const compared = view.cases.filter((judged) => !dependsOnPick(judged) && !metOthersCooldown(view, retired, judged));
  const passed = withStatus(compared, 'pass');
  const unsent = compared.filter(isUnsent);

  const findings = document.findings.map((finding): RecordedFinding => {
    const isExplained = ({ id }: JudgedCase) => causes.get(id)?.some((cause) => cause.id === finding.id && cause.title === finding.title);
    const explained = compared.filter(isExplained);
    const failed = withoutLostVotes(view, withStatus(explained, 'fail'));
    const runnable = failed.filter(({ test }) => !unrunnable.includes(test.part ?? ''));
    // A finding may rest on inconclusive tests alone, or on a failed chat that kept specs from being sent.
    const candidates = [runnable, failed, withStatus(explained, 'unknown'), finding.specs === undefined ? [] : unsent];
    const decisive = candidates.find(({ length }) => length > 0) ?? [];
    const inCooldown = decisive.filter((judged) => failsOnOwnCooldown(view, judged));
    // A cooldown that the run started is not the failure. Its tests count only for a finding that has no others.
    const sideEffects = inCooldown.length < decisive.length ? inCooldown : [];
    const heldBack = [...heldBackBy(view, explained), ...explained.filter((judged) => isHeldBackByRetired(retired, judged))];
    const cases = sendsAllSpecs ? uniq([...decisive, ...heldBack]) : difference(decisive, sideEffects);
    const varies = ({ test, result }: JudgedCase): boolean =>
      !isSteadyPattern(finding.pattern) ||
      result.flaky === true ||
      (test.entry === 'balancer' && finding.pattern === undefined && finding.symptom === 'every-other-request-fails');
    const failures = cases.map((judged) => ({
      ...failureOf(view, judged),
      varies: varies(judged),
      matchesAnyFailure: sendsAllSpecs && (isUnsent(judged) || sideEffects.includes(judged)),
    }));
    const isMain = isError(finding) || !document.findings.some(isError);
    return { finding, kind: diagnosisKindOf(wordings, finding), isMain, cases, failures };
  });
  const evaluated = [...passed, ...withStatus(view.cases, 'fail'), ...withStatus(view.cases, 'unknown'), ...unsent];
  const checks = uniq(evaluated.map(({ test }) => test.check));
  const failingChecks = findings.flatMap(({ finding, cases }) => [
    ...cases.map(({ test }) => test.check),
    ...(checksThatShow(view, finding) ?? intersection(finding.checks, checks)),
  ]);
  return { findings, passed: new Set(passed.map(({ id }) => id)), checks, failingChecks: uniq(failingChecks) };
}
