import type { Outcome } from '../../model/observation.js';
import { withheld } from '../scheduler/permissions.js';
import { wordsOf } from './error-codes.js';
import { NeedMissing } from './tokens.js';

/**
 * The outcome of asking, whatever is thrown meanwhile: something undeclared withholds the request, and a defect of ours is our own
 * fault, told as such. One request never ends a run.
 */
export async function safeOutcome(send: () => Promise<Outcome>): Promise<Outcome> {
  try {
    return await send();
  } catch (error) {
    return outcomeOfThrown(error);
  }
}

/** What {@link safeOutcome} makes of what was thrown. */
export function outcomeOfThrown(error: unknown): Outcome {
  if (error instanceof NeedMissing) return withheld('need-missing', error.message);
  return { kind: 'unanswered', class: 'observer', message: `the runner failed: ${wordsOf(error)}` };
}
