import type { Assessment } from '../report/assessment.js';
import { terminalText } from '../report/terminal-text.js';

export const remarkNotices = ({ document: { remarks = [] } }: Assessment): readonly string[] =>
  remarks.map((remark) => terminalText(`Note: ${remark.replace(/\.?$/, '.')}`));
