import type { CaseId } from '../model/case-id.js';
import type { AllureLabel } from '../report/allure/allure-case.js';
import type { AllureAttachment, AllureStep } from '../report/allure/responses.js';

export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export interface AllureDetails {
  /** Allure shows this in place of a test name that is only an id. */
  readonly title?: string;
  readonly historyId: string;
  readonly testCaseId: string;
  readonly description?: string;
  readonly labels: readonly AllureLabel[];
  readonly parameters?: readonly AllureLabel[];
  readonly steps?: readonly AllureStep[];
  readonly attachments?: readonly AllureAttachment[];
}

/** Failed tests for which Vitest's summary prints one error: that of their example. */
export interface ErrorBlock {
  readonly id: string;
  readonly isExample: boolean;
}

/** How one attempt of a Vitest test ends. It is plain data, because it travels between processes. */
export interface TestOutcome {
  /** Both `failed` and `broken` fail the test. `broken` is Allure's term for a test that could not reach a result. */
  readonly state: 'passed' | 'failed' | 'broken' | 'skipped';
  /** The error message, or the reason for skipping. It is safe to print on a terminal. */
  readonly message: string;
  /** The position that Vitest shows a code frame for. */
  readonly position?: Position | undefined;
  readonly codeFrame?: string | undefined;
  /** Why a test that passed is flaky. */
  readonly flaky?: string | undefined;
  /** The two sides of Vitest's diff, as JSON texts. */
  readonly diff?: { readonly expected: string; readonly actual: string } | undefined;
  /** The time that the cluster took. It replaces the time that Vitest measures. */
  readonly durationMs?: number | undefined;
  readonly block?: ErrorBlock | undefined;
  readonly allure?: AllureDetails | undefined;
}

export interface CaseTest {
  readonly id: CaseId;
  readonly name: string;
  readonly tags?: readonly string[] | undefined;
  readonly outcome: TestOutcome;
}

/** A test that stands for any number of test cases: a finding, or a whole check. */
export interface FindingTest {
  readonly name: string;
  readonly outcome: TestOutcome;
  /** The test cases that the finding explains. If all of them pass on a retry, so does this test. */
  readonly cases: readonly CaseId[];
  /** The outcome once all of `cases` have passed on a retry. By default the test passes. */
  readonly afterPassedRetry?: TestOutcome;
  /** The names of the specs that it is about. */
  readonly specs?: readonly string[] | undefined;
}

/** Returns the outcomes of test cases for one of Vitest's retries. `retryNumber` starts at 1. */
export type Retry = (cases: readonly CaseId[], retryNumber: number) => Promise<readonly TestOutcome[]>;
