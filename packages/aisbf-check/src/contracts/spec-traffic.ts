import type { Observation } from '../model/observation.js';

/**
 * Whether the built-in checks and the diagnosis may draw conclusions from an observation (a recorded request with its outcome).
 *
 * Requests of built-in checks always count. A spec (a user-defined test) can send any request, so its errors say nothing about the cluster.
 * A spec's chats do count if they completed or got no response, because they can explain why other requests to a node were slow.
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
