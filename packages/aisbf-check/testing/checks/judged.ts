import type { Check, CheckContext } from '../../src/engine/check.js';
import { CheckDriver, replay } from '../../src/engine/check-driver.js';
import { judgeCase } from '../../src/engine/judge-case.js';
import type { Responses } from '../../src/engine/judging.js';
import { notSentPlaceholder } from '../../src/engine/not-sent.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import type { TestCase } from '../../src/model/test-case.js';
import type { TestResult } from '../../src/model/test-result.js';

/** An empty set of responses, as at the start of a run. */
export const nothing: Responses = { get: () => undefined, all: () => [] };

/** Evaluates one test case of a check against these responses, as `judge RECORD` does. A probe without a response counts as not sent. */
export const judged = (check: Check, test: TestCase, ctx: CheckContext, responses: Responses): TestResult =>
  replay(judgeCase(check, test, ctx), responses, notSentPlaceholder).value;

/** Returns the probes that a test case of a check would send next, given the responses so far. */
export function wanted(check: Check, test: TestCase, ctx: CheckContext, responses: Responses = nothing): readonly ProbeRequest[] {
  const drive = new CheckDriver();
  drive.add(judgeCase(check, test, ctx));
  return drive.advance(responses, (_, error) => {
    throw error;
  });
}
