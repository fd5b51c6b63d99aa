import type { Responses } from '../checks/core/judging.js';
import type { Author } from '../contracts/author.js';
import { readResponse } from '../contracts/reading.js';
import type { TestResult } from '../model/test-result.js';

/** What a result stands on. */
export interface Basis {
  /** Who made the decisive response. */
  readonly author: Author;
  /** Its HTTP status, or MySQL's error number. */
  readonly status: number | undefined;
  /** How many of the result's responses have this author and status, and how many it has. */
  readonly agree: number;
  readonly of: number;
}

/** Undefined where nothing was sent for the result. */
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
