import type { Assessment } from '../../report/assessment.js';
import type { Destination } from '../../report/reporter.js';
import { withoutChatTexts } from './without-chat-texts.js';

/**
 * Decides which output may hold the text of a prompt or an answer, and returns what that output may show of a run. Files and the terminal
 * get everything. Another service gets no such text, unless the cluster file says `shareChatTexts`. SECURITY.md has the table.
 */
export function assessmentFor(to: Destination, assessment: Assessment): Assessment {
  const isOtherService = to === 'service' || (typeof to === 'object' && 'url' in to);
  return isOtherService && assessment.view.ctx.cluster.shareChatTexts !== true ? withoutChatTexts(assessment) : assessment;
}
