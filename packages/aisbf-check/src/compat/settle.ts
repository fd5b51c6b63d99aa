import { TestCaseEnded } from '../engine/judging.js';
import { notSentPlaceholder } from '../engine/not-sent.js';
import { type Response, responseOf } from '../engine/responses.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';
import type { Seen } from './earlier-check.js';

/**
 * Either the response to a probe, or the result (`verdict`) with which the test case should end for lack of a response.
 * @deprecated `yield* answered(probe)` returns the response, or ends the test case if there is none.
 */
export type Settled = ({ readonly kind: 'answered' } & Response) | { readonly kind: 'verdict'; readonly verdict: TestResult };

/**
 * A helper for legacy checks. Looks up the HTTP response to a probe among the responses received so far (`seen`).
 * @deprecated Use `yield* answered(probe)` in the check's generator method `*judge`.
 */
export function settle(seen: Seen, request: ProbeRequest): Settled {
  try {
    const observation = seen.get(request.key) ?? notSentPlaceholder(request);
    return { kind: 'answered', ...responseOf(request, observation) };
  } catch (error) {
    // `responseOf` throws `TestCaseEnded` if the observation holds no HTTP response.
    if (error instanceof TestCaseEnded) return { kind: 'verdict', verdict: error.verdict };
    throw error;
  }
}
