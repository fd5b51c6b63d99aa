import { difference } from 'es-toolkit';
import type { Assessment } from '../report/assessment.js';
import { remarksOnSlowProviders } from '../report/remarks.js';
import { terminalText } from '../report/terminal-text.js';

/** Returns the remarks of the report. Healthy providers take seconds too, so a run without a finding does not remark on that. */
export function remarkNotices({ view, document: { remarks = [], findings } }: Assessment): readonly string[] {
  const routine = findings.length === 0 ? remarksOnSlowProviders(view, findings) : [];
  return difference(remarks, routine).map((remark) => terminalText(`Note: ${remark.replace(/\.?$/, '.')}`));
}
