import type { Assessment } from '../report/assessment.js';
import type { Destination } from '../report/reporter.js';
import { withEntryPlaceholders } from './entry-placeholders.js';
import { shareableAssessment } from './shareable-assessment.js';

/**
 * Decides what an output may show of a run. Files and the terminal get everything. Another service, such as Slack or a trace collector,
 * gets neither the prompts that users wrote nor the answers to them, unless the cluster file says `shareChatTexts: true`. Its commands
 * never have a literal value of `entry.headers`.
 * @example
 * assessmentFor({ file: 'report.html' }, run) // the run itself
 * assessmentFor({ url: 'https://reports.example' }, run) // the same findings, with placeholders for those prompts and answers
 */
export function assessmentFor(to: Destination, assessment: Assessment): Assessment {
  const isUrl = typeof to === 'object' && 'url' in to;
  // The destination `service` stands for a reporter that delivers its report by itself.
  const isOtherService = to === 'service' || isUrl;
  if (!isOtherService) return assessment;
  const withPlaceholders = withEntryPlaceholders(assessment);
  return assessment.view.ctx.cluster.shareChatTexts === true ? withPlaceholders : shareableAssessment(withPlaceholders);
}
