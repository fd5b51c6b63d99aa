import type { Observation } from '../model/observation.js';

/**
 * Whether built-in checks and rules may draw conclusions from an observation. A user's spec can send any request, so its errors say nothing
 * about the cluster. Its chats do count if they completed or got no response, because they can explain why other requests to a node were slow.
 */
export function isGeneralEvidence({ question, outcome }: Observation): boolean {
  if (question.step === undefined) return true;
  if (question.kind !== 'http' || question.chat === undefined || question.step.mayFailProvider === true) return false;
  if (outcome.kind === 'unanswered') return question.step.timeoutMs === undefined;
  return outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status === 200;
}
