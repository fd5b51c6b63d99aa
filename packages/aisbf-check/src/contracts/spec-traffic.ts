import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/** A provider need not have a model listing. So only the repeat that confirms a cut link is evidence. */
export const isPlainListing = (probe: ProbeRequest): boolean =>
  probe.kind === 'http' && probe.listsProvider !== undefined && probe.confirmsCutLink === undefined;

/**
 * A spec can send anything, so its errors say nothing about the cluster. The exception is a chat that completed or got no response, which
 * can explain why other requests to the node were slow.
 */
export function isGeneralEvidence({ question, outcome }: Observation): boolean {
  const specStep = question.step;
  const isOk = outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status === 200;
  if (isPlainListing(question)) return false;
  // A route would fail over from the error of a member.
  if (question.kind === 'http' && question.testsMember && !isOk) return false;
  if (specStep === undefined) return true;
  const isChat = question.kind === 'http' && question.chat !== undefined;
  if (!isChat || specStep.mayFailProvider === true) return false;
  // A missing response says nothing if the step chose its own time-out.
  if (outcome.kind === 'unanswered') return specStep.timeoutMs === undefined;
  return isOk;
}
