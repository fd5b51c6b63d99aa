import type { Responses } from '../checks/core/judging.js';
import type { Author } from '../contracts/author.js';
import { interpretResponse } from '../contracts/reading.js';
import type { TestResult } from '../model/test-result.js';

/** Summarizes the responses that a test result is based on. */
export interface Basis {
  /** The component that produced the deciding response. A result lists the keys of its requests in `evidence`, the deciding one first. */
  readonly author: Author;
  /** Its HTTP status, or MySQL's error number. */
  readonly status: number | undefined;
  /** The number of responses with this author and status. */
  readonly agree: number;
  /** The total number of responses. */
  readonly of: number;
}

/** Summarizes the responses behind a result. Returns undefined if no request was sent for it. */
export function basisOf({ evidence: requestKeys }: TestResult, observations: Responses): Basis | undefined {
  const responses = [...new Set(requestKeys)].flatMap((key) => {
    const observation = observations.get(key);
    // A `withheld` request was never sent.
    if (observation === undefined || observation.outcome.kind === 'withheld') return [];
    const { question: request, outcome } = observation;
    const { author, status, errorNumber } = interpretResponse(request, outcome);
    return [{ author, status: status ?? errorNumber }];
  });
  const [first] = responses;
  if (first === undefined) return undefined;
  const agree = responses.filter(({ author, status }) => author === first.author && status === first.status).length;
  return { ...first, agree, of: responses.length };
}
