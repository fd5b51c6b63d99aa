import type { Author } from '../contracts/author.js';
import { interpretResponse } from '../contracts/reading.js';
import type { Responses } from '../engine/judging.js';
import type { TestResult } from '../model/test-result.js';

/** Summarizes the responses that a test result is based on. */
export interface Basis {
  /** The component that produced the deciding response, which is the first response that the result cites as evidence. */
  readonly author: Author;
  /** The HTTP status of the deciding response, or MySQL's error number. */
  readonly status: number | undefined;
  /** The number of responses with this author and status. */
  readonly agree: number;
  /** The total number of responses. */
  readonly of: number;
}

/** Returns undefined if no request was sent for the result. */
export function basisOf({ evidence }: TestResult, observations: Responses): Basis | undefined {
  const responses = [...new Set(evidence)].flatMap((key) => {
    const observation = observations.get(key);
    if (observation === undefined || observation.outcome.kind === 'withheld') return [];
    const { question, outcome } = observation;
    const { author, status, errorNumber } = interpretResponse(question, outcome);
    return [{ author, status: status ?? errorNumber }];
  });
  const [deciding] = responses;
  if (deciding === undefined) return undefined;
  const agreeing = responses.filter(({ author, status }) => author === deciding.author && status === deciding.status);
  return { ...deciding, agree: agreeing.length, of: responses.length };
}
