import type { Observation } from '../model/observation.js';

/**
 * Whether the built-in checks and the diagnosis may draw conclusions from an observation (a recorded request with its outcome).
 *
 * Requests of built-in checks always count. Requests of a spec (a user-defined test) usually do not: a spec can send anything, so its errors
 * say nothing about the cluster. The exception is a spec's chat that completed or got no response. Such a chat can explain why other
 * requests to the node were slow.
 */
export function isGeneralEvidence({ question: request, outcome }: Observation): boolean {
  const specStep = request.step;
  if (specStep === undefined) return true;
  const isChat = request.kind === 'http' && request.chat !== undefined;
  // A step with `mayFailProvider` provokes a failure on purpose.
  if (!isChat || specStep.mayFailProvider === true) return false;
  // A missing response says nothing if the step chose its own time-out.
  if (outcome.kind === 'unanswered') return specStep.timeoutMs === undefined;
  return outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status === 200;
}
