import { resolve } from 'node:path';
import { failsRun } from '../../diagnose/policy/exit-code.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { SPECS_CHECK, type Spec } from '../../model/spec.js';
import type { SpecKind } from '../../model/spec-result.js';
import type { Severity } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { Assessment } from '../../report/assessment.js';
import { waivedText } from '../../report/finding-text.js';
import { isSpecCase, specOf } from '../../report/specs/spec-cases.js';
import { caseFailure, type FailureDetails, failureDetails } from '../../report/specs/spec-failures.js';
import { terminalText } from '../../report/terminal-text.js';
import { caseDetails } from './allure-details.js';
import { caseResult, plainOutcome, withRepeatCommand } from './case-result.js';
import type { TestOutcome } from './test-outcome.js';

export interface OutcomeOptions {
  readonly failOn?: Severity | undefined;
  /** Adds the metadata for Allure. Building it takes longer than everything else, so it is done only if the Allure reporter is used. */
  readonly withAllure: boolean;
  /** Adds the failed source lines to each failure. This is needed without our Vitest plugin, because Vitest prints only files that it has loaded. */
  readonly withCodeFrame?: boolean;
  /** A failed spec is shown as skipped if all its findings are warnings or are waived. True applies that rule to the test cases of checks too. */
  readonly excusesChecks?: boolean;
}

const hasSpecResult = (judged: JudgedCase): judged is JudgedCase & { readonly verdict: TestResult<SpecKind> } => isSpecCase(judged);

export const NOT_IN_RUN: TestOutcome = { state: 'broken', message: 'no result: the run did not include this test' };

export class CaseOutcomes {
  readonly #cases: ReadonlyMap<CaseId, JudgedCase>;
  /** The report's findings by fingerprint. These also count as waived if the baseline run had them. The findings in `assessment.causes` do not. */
  readonly #findings: ReadonlyMap<string, Finding>;

  constructor(
    readonly assessment: Assessment,
    readonly options: OutcomeOptions,
  ) {
    this.#cases = new Map(assessment.view.cells.map((judged) => [judged.id, judged]));
    this.#findings = new Map(assessment.document.findings.map((finding) => [fingerprintOf(finding), finding]));
  }

  resultOf(id: CaseId): TestResult | undefined {
    return this.#cases.get(id)?.verdict;
  }

  failedProvidersOf(id: CaseId): readonly string[] {
    const judged = this.#cases.get(id);
    if (judged === undefined || !hasSpecResult(judged)) return [];
    return judged.verdict.data.failedProviders ?? [];
  }

  outcomeOf(id: CaseId): TestOutcome {
    const judged = this.#cases.get(id);
    if (judged === undefined) return NOT_IN_RUN;
    const spec = specOf(judged, this.assessment.view);
    const outcome =
      hasSpecResult(judged) && spec !== undefined ? this.#specOutcome(judged, judged.verdict, spec) : this.#checkOutcome(judged);
    return this.options.withAllure ? { ...outcome, allure: caseDetails(judged, this.assessment) } : outcome;
  }

  #checkOutcome(judged: JudgedCase): TestOutcome {
    const result = caseResult(judged, this.assessment.view);
    if (result === undefined) return { state: 'skipped', message: terminalText(judged.verdict.reason) };
    const mayBeTolerated = this.options.excusesChecks === true && result.status !== 'pass';
    const toleratedReason = mayBeTolerated ? this.#reasonToTolerate(judged) : undefined;
    if (toleratedReason !== undefined) return { state: 'skipped', message: terminalText(`${toleratedReason}: ${result.reason}`) };
    // The test shows the duration of the probe that decided it, whose key comes first in the evidence.
    const [probeKey] = judged.verdict.evidence;
    const failure = caseFailure(judged, this.assessment.view);
    return {
      ...plainOutcome(result),
      ...(failure && this.#sourceOf(failure)),
      durationMs: probeKey === undefined ? undefined : this.assessment.view.seen.get(probeKey)?.durationMs,
    };
  }

  #specOutcome(judged: JudgedCase, result: TestResult<SpecKind>, spec: Spec): TestOutcome {
    const { status, flaky, data } = result;
    const { expectedJson, receivedJson, latencyMs } = data;
    const reason = terminalText(result.reason);
    if (status === 'pass') return { state: 'passed', message: '', durationMs: latencyMs, flaky: flaky === true ? reason : undefined };
    if (this.#isSkipped(result)) return { state: 'skipped', message: reason };
    const toleratedReason = this.#reasonToTolerate(judged, spec);
    if (toleratedReason !== undefined) return { state: 'skipped', message: `${terminalText(toleratedReason)}: ${reason}` };
    const failure = failureDetails({ spec, first: judged, cases: [judged] }, this.assessment.view);
    return {
      state: status === 'fail' ? 'failed' : 'broken',
      message: withRepeatCommand(status === 'fail' ? reason : `no result: ${reason}`, failure.command),
      ...this.#sourceOf(failure),
      diff: expectedJson === undefined || receivedJson === undefined ? undefined : { expected: expectedJson, actual: receivedJson },
      durationMs: latencyMs,
    };
  }

  #sourceOf({ file, at, frame }: FailureDetails): Pick<TestOutcome, 'position' | 'codeFrame'> {
    return {
      position: { file: resolve(file), line: at.line, column: at.column },
      codeFrame: this.options.withCodeFrame === true ? frame : undefined,
    };
  }

  /** A missing permission skips it, unless the cluster file requires the specs to run. */
  #isSkipped({ status, code, data }: TestResult<SpecKind>): boolean {
    if (status === 'not-applicable' || code === 'skipped-by-spec') return true;
    const lacksPermission = status === 'not-evaluated' && data.because === 'effect-not-allowed';
    return lacksPermission && this.assessment.view.ctx.cluster.require?.includes(SPECS_CHECK) !== true;
  }

  /** Returns why a test that did not pass is tolerated: it is only a warning, or it is waived. Returns undefined if it must fail. */
  #reasonToTolerate({ id, verdict }: JudgedCase, spec?: Spec): string | undefined {
    const { failOn } = this.options;
    const findings = (this.assessment.causes.get(id) ?? []).map((finding) => this.#findings.get(fingerprintOf(finding)) ?? finding);
    const isFailedWarningSpec = verdict.status === 'fail' && spec?.severity === 'warning';
    if (isFailedWarningSpec && failOn !== 'warning') return 'warning';
    const [firstFinding] = findings;
    if (firstFinding === undefined || findings.some((finding) => failsRun(finding, failOn))) return undefined;
    return firstFinding.waived === null ? 'warning' : `waived ${waivedText(firstFinding.waived)}`;
  }
}
