import { Ended } from '../checks/core/judging.js';
import { notSent } from '../checks/core/not-sent.js';
import { type Response, responseOf } from '../checks/core/responses.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';
import type { Seen } from './earlier-check.js';

/** @deprecated `yield* answered(probe)` returns the response, or ends the test case if there is none. */
export type Settled = ({ readonly kind: 'answered' } & Response) | { readonly kind: 'verdict'; readonly verdict: TestResult };

/**
 * Returns the HTTP response to a probe. If there is none, it returns the result that the test case should have instead.
 * @deprecated Use `yield* answered(probe)` in `*judge`.
 */
export function settle(seen: Seen, request: ProbeRequest): Settled {
  try {
    return { kind: 'answered', ...responseOf(request, seen.get(request.key) ?? notSent(request)) };
  } catch (error) {
    if (error instanceof Ended) return { kind: 'verdict', verdict: error.verdict };
    throw error;
  }
}
