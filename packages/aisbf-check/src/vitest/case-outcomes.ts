import { once, uniq, upperFirst } from 'es-toolkit';
import { rerunDiagnoseCommand } from '../diagnose/phrases/follow-up.js';
import { cooldownWarningOf, isOfEndedLab } from '../diagnose/phrases/safe-commands.js';
import { failureFact } from '../diagnose/specs/failure-facts.js';
import { dataString } from '../judge/result-queries.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { decodePermissionSets } from '../model/permission-sets.js';
import { runnable } from '../model/runnable.js';
import type { ShortForm, Spec } from '../model/spec.js';
import type { SpecKind } from '../model/spec-result.js';
import type { Standing } from '../model/standing.js';
import type { TestResult } from '../model/test-result.js';
import type { Assessment } from '../report/assessment.js';
import { waivedText } from '../report/finding-text.js';
import { PROVIDER_HINTS, SPEC_HINTS } from '../report/inconclusive.js';
import { reasonOf } from '../report/specs/short-form-mismatch.js';
import { hasSpecResult, specOrShortFormOf } from '../report/specs/spec-cases.js';
import { caseFailure, type FailureDetails, failureDetails } from '../report/specs/spec-failures.js';
import { terminalText } from '../report/terminal-text.js';
import { settleAssessment } from '../run/assess.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';
import { failsRun } from '../verdict/exit-code.js';
import { isResultOwed, lacksPermission } from '../verdict/owed-tests.js';
import type { Settlement, SettleOptions } from '../verdict/settle.js';
import { caseDetails } from './allure-details.js';
import { errorBlocks } from './error-blocks.js';
import { type OwnCause, ownCauseIn } from './own-cause.js';
import { sharedChatLines, sharedReasons } from './shared-reasons.js';
import type { TestOutcome } from './test-outcome.js';
import { vitePath } from './vite-path.js';

export interface OutcomeOptions extends SettleOptions {
  /** Adds the metadata for Allure. Building it takes longer than everything else, so it is done only if the Allure reporter is used. */
  readonly withAllure: boolean;
  /** Adds the failed source lines to each failure. This is needed without our Vitest plugin, because Vitest prints only files that it has loaded. */
  readonly withCodeFrame?: boolean;
  /** True if no filter can hide the test of a finding. Otherwise a test that was not sent must fail by itself. */
  readonly showsEveryFinding?: boolean;
  /** Returns the command by which Vitest itself runs a spec again. Only the plugin has one. */
  readonly commandForSpec?: (file: string, line: number) => string;
  /** The function whose options a hint shows. The default is `clusterTests`. */
  readonly caller?: 'aisbfCheck' | 'clusterTests';
}

export const NOT_IN_RUN: TestOutcome = { state: 'broken', message: 'no result: the run did not include this test' };

/** The reason of a withheld test already says why it has no result. */
const withoutResult = (code: string, reason: string): string => (code === 'withheld' ? upperFirst(reason) : `no result: ${reason}`);

const HINTS: Readonly<Record<string, string>> = { ...SPEC_HINTS, ...PROVIDER_HINTS, budget: 'Raise the budget in the cluster file.' };

function hintsFor({ result }: JudgedCase): readonly string[] {
  const hint = HINTS[String(result.data['because'])];
  return hint === undefined ? [] : [hint];
}

export class CaseOutcomes {
  readonly settlement: Settlement;
  readonly causeOf: OwnCause;
  readonly #standings: ReadonlyMap<CaseId, Standing>;
  readonly #cases: ReadonlyMap<CaseId, JudgedCase>;
  /** The report's findings by fingerprint. These also count as waived if the baseline run had them. The findings in `assessment.causes` do not. */
  readonly #findings: ReadonlyMap<string, Finding>;

  constructor(
    readonly assessment: Assessment,
    readonly options: OutcomeOptions,
  ) {
    this.settlement = settleAssessment(assessment, options);
    this.causeOf = ownCauseIn(assessment, options.failOn);
    this.#standings = new Map(this.settlement.tests.map(({ judged, standing }) => [judged.id, standing]));
    this.#cases = new Map(assessment.view.cases.map((judged) => [judged.id, judged]));
    this.#findings = new Map(assessment.document.findings.map((finding) => [fingerprintOf(finding), finding]));
  }

  resultOf(id: CaseId): TestResult | undefined {
    return this.#cases.get(id)?.result;
  }

  failedProvidersOf(id: CaseId): readonly string[] {
    const judged = this.#cases.get(id);
    if (judged === undefined || !hasSpecResult(judged)) return [];
    return judged.result.data.failedProviders ?? [];
  }

  /** Returns the finding that fails the run in place of a test that it kept from being sent. */
  withholdingFinding({ id, result }: JudgedCase): Finding | undefined {
    if (result.status !== 'not-evaluated' || this.#standings.get(id) !== 'noResult') return undefined;
    if (!this.options.showsEveryFinding) return undefined;
    return this.#findingsOf(id).find((finding) => failsRun(finding, this.options.failOn));
  }

  /** Returns the call that would run these tests. It keeps the present permissions, so that it can be copied. */
  callThatAllows(testCases: readonly JudgedCase[]): string {
    const missing = testCases.flatMap((judged) => decodePermissionSets(dataString(judged, 'allow') ?? 'spends')[0] ?? []);
    const permissions = uniq([...this.assessment.view.ctx.cluster.allow, ...missing]).map((permission) => `'${permission}'`);
    return `${this.options.caller ?? 'clusterTests'}({ allow: [${permissions.join(', ')}] })`;
  }

  #findingsOf(id: CaseId): readonly Finding[] {
    return (this.assessment.causes.get(id) ?? []).flatMap((finding) => this.#findings.get(fingerprintOf(finding)) ?? []);
  }

  outcomeOf(id: CaseId): TestOutcome {
    const judged = this.#cases.get(id);
    if (judged === undefined) return NOT_IN_RUN;
    const spec = specOrShortFormOf(judged, this.assessment.view);
    const outcome =
      this.#forbiddenOutcome(judged) ??
      (hasSpecResult(judged) && spec !== undefined ? this.#specOutcome(judged, judged.result, spec) : this.#checkOutcome(judged));
    const allure = this.options.withAllure ? caseDetails(judged, this.assessment) : undefined;
    return { ...outcome, ...omitUndefined({ allure, block: outcome.state === 'skipped' ? undefined : this.#blocks().get(id) }) };
  }

  /** The message names no test, so that Vitest prints it once. */
  #forbiddenOutcome(judged: JudgedCase): TestOutcome | undefined {
    const isOwed = lacksPermission(judged) && isResultOwed(judged, this.assessment.view, this.options);
    if (!isOwed || this.#standings.get(judged.id) !== 'noResult') return undefined;
    return {
      state: 'broken',
      message: `Failed to run the test: it sends chats, which need a permission. Please use ${this.callThatAllows([judged])}.`,
    };
  }

  #checkOutcome(judged: JudgedCase): TestOutcome {
    const tolerated = this.#toleratedOutcome(judged);
    if (tolerated !== undefined) return tolerated;
    // The test shows the duration of the probe that decided it, whose key comes first in the evidence.
    const [probeKey] = judged.result.evidence;
    const failure = caseFailure(judged, this.assessment.view);
    return {
      ...this.#plainOutcome(judged),
      ...(failure && this.#sourceOf(failure)),
      durationMs: probeKey === undefined ? undefined : this.assessment.view.responses.get(probeKey)?.durationMs,
    };
  }

  #plainOutcome(judged: JudgedCase): TestOutcome {
    const { status, code } = judged.result;
    if (status === 'pass') return { state: 'passed', message: '' };
    const { view } = this.assessment;
    const reason = this.#sharedReasons().get(judged.id) ?? reasonOf(judged, view);
    const state = status === 'fail' ? 'failed' : 'broken';
    if (declaredSpecNameOf(view.ctx.cluster, judged.test) !== undefined) {
      return {
        state,
        message: this.#message(judged, status === 'fail' ? reason : withoutResult(code, reason), ...hintsFor(judged)),
      };
    }
    if (status === 'not-evaluated') return { state: 'skipped', message: terminalText(reason) };
    return { state, message: this.#message(judged, `${status} (${code}): ${reason}`) };
  }

  /** Vitest prints equal errors once. So the command names no node, and equal failures get the same message. */
  #message(judged: JudgedCase, ...lines: readonly string[]): string {
    const { view, document } = this.assessment;
    const ending = cooldownWarningOf(view, document.findings) ?? `Repeat it with: ${this.#repeatCommand(judged)}`;
    const isSaid = lines.some((line) => line.endsWith(ending));
    return terminalText((isSaid ? lines : [...lines, ending]).join('\n'));
  }

  #repeatCommand(judged: JudgedCase): string {
    const { view } = this.assessment;
    const spec = specOrShortFormOf(judged, view);
    // Once a lab has ended, Vitest's own command would test the real cluster.
    const commandForSpec = isOfEndedLab(view) ? undefined : this.options.commandForSpec;
    if (spec !== undefined && commandForSpec) return commandForSpec(spec.file, spec.at.line);
    return runnable(rerunDiagnoseCommand(view, spec && hasSpecResult(judged) ? { spec: spec.name } : { checks: [judged.test.check] }));
  }

  /** Returns what the finding `spec-fails` adds to a failure, because that finding has no message of its own. */
  #notesOn({ id }: JudgedCase): readonly string[] {
    const finding = this.assessment.causes.get(id)?.find((cause) => cause.id === 'spec-fails');
    if (finding === undefined) return [];
    const facts = finding.evidence.facts.filter((fact) => !this.#failureFacts().has(fact));
    return [...(facts.length === 0 ? [] : [`Evidence: ${facts.join('; ')}`]), `First check: ${runnable(finding.firstCheck)}`];
  }

  readonly #blocks = once(() => errorBlocks(this.assessment, this.causeOf));
  readonly #sharedReasons = once(() => sharedReasons(this.assessment.view, this.causeOf));
  readonly #chatLines = once(() => sharedChatLines(this.assessment.view, this.causeOf));
  readonly #failureFacts = once(() => new Set(this.assessment.view.cases.filter(hasSpecResult).map(failureFact)));

  #specOutcome(judged: JudgedCase, result: TestResult<SpecKind>, spec: Spec | ShortForm): TestOutcome {
    const { status, flaky, data } = result;
    const { expectedJson, receivedJson, latencyMs } = data;
    const sharedReason = this.#sharedReasons().get(judged.id);
    const hasDiff = sharedReason === undefined && expectedJson !== undefined && receivedJson !== undefined;
    const reason = terminalText(sharedReason ?? result.reason);
    if (status === 'pass') return { state: 'passed', message: '', durationMs: latencyMs, flaky: flaky === true ? reason : undefined };
    const tolerated = this.#toleratedOutcome(judged);
    if (tolerated !== undefined) return tolerated;
    const failure = failureDetails({ spec, first: judged, cases: [judged] }, this.assessment.view);
    return {
      state: status === 'fail' ? 'failed' : 'broken',
      message: this.#message(
        judged,
        status === 'fail' ? reason : withoutResult(result.code, reason),
        ...(this.#chatLines().get(judged.id) ?? []),
        ...hintsFor(judged),
        ...this.#notesOn(judged),
      ),
      ...this.#sourceOf(failure),
      diff: hasDiff ? { expected: expectedJson, actual: receivedJson } : undefined,
      durationMs: latencyMs,
    };
  }

  #sourceOf({ file, at, frame }: FailureDetails): Pick<TestOutcome, 'position' | 'codeFrame'> {
    return {
      position: { file: vitePath(file), line: at.line, column: at.column },
      codeFrame: this.options.withCodeFrame === true ? frame : undefined,
    };
  }

  /** Returns the outcome of a test that did not pass, if it does not block the run or a finding fails in its place. */
  #toleratedOutcome(judged: JudgedCase): TestOutcome | undefined {
    const {
      id,
      result: { status, reason },
    } = judged;
    const { ended } = this.assessment.view.record;
    const finding = this.withholdingFinding(judged);
    if (finding !== undefined) return { state: 'skipped', message: terminalText(`${reason} (finding: ${finding.title})`) };
    const standing = this.#standings.get(id);
    if (standing === 'noResult' && status === 'not-evaluated' && ended?.certain !== undefined)
      return { state: 'skipped', message: `the run ended ${ended.interrupted}` };
    if (standing === 'skipped') return { state: 'skipped', message: terminalText(reason) };
    if (standing !== 'waived' && standing !== 'warning') return undefined;
    const [waiver] = this.#findingsOf(id).flatMap(({ waived }) => waived ?? []);
    const excuse = waiver === undefined ? standing : `waived ${waivedText(waiver)}`;
    return { state: 'skipped', message: terminalText(`${excuse}: ${reason}`) };
  }
}
