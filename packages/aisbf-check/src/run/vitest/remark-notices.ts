import type { Document } from '../../report/document.js';
import { terminalText } from '../../report/terminal-text.js';

export const remarkNotices = ({ remarks = [] }: Document): readonly string[] =>
  remarks.map((remark) => terminalText(`Note: ${remark.replace(/\.?$/, '.')}`));
