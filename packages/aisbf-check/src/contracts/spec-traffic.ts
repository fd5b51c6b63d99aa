import type { Observation } from '../model/observation.js';

/**
 * Whether built-in checks and rules may draw conclusions from an observation. A spec can ask for anything, so its errors say nothing
 * about the cluster. Its completed and lost chats do count: they explain why a node kept other requests waiting.
 */
export function isGeneralEvidence({ question, outcome }: Observation): boolean {
  if (question.step === undefined) return true;
  if (question.kind !== 'http' || question.chat === undefined || question.step.mayFailProvider === true) return false;
  if (outcome.kind === 'unanswered') return question.step.timeoutMs === undefined;
  return outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status === 200;
}
