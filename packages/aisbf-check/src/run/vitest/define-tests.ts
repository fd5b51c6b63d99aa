import { type TestContext, test } from 'vitest';
import { endTest } from './end-test.js';
import type { AllureDetails, CaseTest, FindingTest, Retry, TestOutcome } from './test-outcome.js';

/** A retry probes the cluster, and the limits of the cluster file bound its time. */
const NO_TIMEOUT = { timeout: 0 };

/** allure-vitest sets this global before the first test of a file. Without it, every call of its API prints a warning. */
const usesAllure = (): boolean => 'allureTestRuntime' in globalThis;

async function tellAllure(details: AllureDetails): Promise<void> {
  const allure = await import('allure-js-commons');
  await allure.historyId(details.historyId);
  await allure.testCaseId(details.testCaseId);
  if (details.description !== undefined) await allure.description(details.description);
  await allure.labels(...details.labels);
  for (const { name, value } of details.parameters ?? []) await allure.parameter(name, value, { excluded: true });
  for (const { name, type, content } of details.attachments ?? []) await allure.attachment(name, content, type);
}

/** The annotation becomes a property in JUnit, and Allure gets a tag: neither shows that Vitest has retried a test. */
async function markFlaky(context: TestContext, why: string): Promise<void> {
  // Annotations need Vitest 3.2.
  await context.annotate?.(why, 'flaky');
  if (usesAllure()) await (await import('allure-js-commons')).tag('flaky');
}

/** Defines a test that shows `first`, and asks `retried` for the outcome of each of Vitest's retries. */
function defineTest(name: string, first: TestOutcome, retried: (retryNumber: number) => Promise<TestOutcome>): void {
  test(name, NO_TIMEOUT, async (context) => {
    const retryNumber = context.task.result?.retryCount ?? 0;
    const outcome = retryNumber === 0 ? first : await retried(retryNumber);
    if (retryNumber === 0 && outcome.allure !== undefined && usesAllure()) await tellAllure(outcome.allure);
    const flaky = retryNumber > 0 && outcome.state === 'passed' ? `passed on retry ${retryNumber}` : outcome.flaky;
    if (flaky !== undefined) await markFlaky(context, flaky);
    endTest(outcome, context);
  });
}

export function defineCaseTest(caseTest: CaseTest, retry: Retry): void {
  const retried = async (retryNumber: number) => (await retry([caseTest.id], retryNumber))[0] ?? caseTest.outcome;
  defineTest(caseTest.name, caseTest.outcome, retried);
}

export function defineFindingTest({ name, outcome, cases }: FindingTest, retry: Retry): void {
  async function retried(retryNumber: number): Promise<TestOutcome> {
    const isGone = cases.length > 0 && (await retry(cases, retryNumber)).every(({ state }) => state === 'passed');
    return isGone ? { state: 'passed', message: '' } : outcome;
  }
  defineTest(name, outcome, retried);
}
