import type { Outcome } from '../../model/observation.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import { describeThrown } from './error-codes.js';
import { NeedMissing } from './tokens.js';

/** Runs `send` and turns anything that it throws into an outcome, so that one request never ends a run. */
export async function safeOutcome(send: () => Promise<Outcome>): Promise<Outcome> {
  try {
    return await send();
  } catch (error) {
    return outcomeOfThrown(error);
  }
}

export function outcomeOfThrown(error: unknown): Outcome {
  if (error instanceof NeedMissing) return withheldOutcome('need-missing', error.message);
  return { kind: 'unanswered', class: 'observer', message: `the runner failed: ${describeThrown(error)}` };
}
