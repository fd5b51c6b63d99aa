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

/** Converts an error to an outcome. */
export function outcomeOfThrown(error: unknown): Outcome {
  // The cluster file lacks a setting that the request needs, so the request counts as skipped (`withheld`).
  if (error instanceof NeedMissing) return withheldOutcome('need-missing', error.message);
  // Any other error is a defect of this tool. The error class `observer` blames this tool instead of the cluster.
  return { kind: 'unanswered', class: 'observer', message: `the runner failed: ${describeThrown(error)}` };
}
