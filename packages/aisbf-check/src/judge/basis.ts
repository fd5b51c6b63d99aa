import type { Responses } from '../checks/core/judging.js';
import type { Author } from '../contracts/author.js';
import { readResponse } from '../contracts/reading.js';
import type { TestResult } from '../model/test-result.js';

/** Summarizes the responses that a test result is based on. */
export interface Basis {
  /** The component that produced the deciding response, which is the first in the evidence. */
  readonly author: Author;
  /** Its HTTP status, or MySQL's error number. */
  readonly status: number | undefined;
  /** `agree` out of `of` responses have this author and status. */
  readonly agree: number;
  readonly of: number;
}

/** Returns undefined if no request was sent for the result. */
export function basisOf({ evidence }: TestResult, seen: Responses): Basis | undefined {
  const responses = [...new Set(evidence)].flatMap((key) => {
    const observation = seen.get(key);
    if (observation === undefined || observation.outcome.kind === 'withheld') return [];
    const reading = readResponse(observation.question, observation.outcome);
    return { author: reading.author, status: reading.status ?? reading.errorNumber };
  });
  const [first] = responses;
  if (first === undefined) return undefined;
  const agree = responses.filter(({ author, status }) => author === first.author && status === first.status).length;
  return { ...first, agree, of: responses.length };
}
