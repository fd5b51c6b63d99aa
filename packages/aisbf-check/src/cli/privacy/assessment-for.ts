import type { Assessment } from '../../report/assessment.js';
import type { Destination } from '../../report/reporter.js';
import { shareableAssessment } from './shareable-assessment.js';

/**
 * Returns what an output may show of a run. Files and the terminal get everything. Of the steps of specs, another service gets only the
 * fields that SECURITY.md lists, unless the cluster file says `shareChatTexts`.
 */
export function assessmentFor(to: Destination, assessment: Assessment): Assessment {
  const isOtherService = to === 'service' || (typeof to === 'object' && 'url' in to);
  return isOtherService && assessment.view.ctx.cluster.shareChatTexts !== true ? shareableAssessment(assessment) : assessment;
}
