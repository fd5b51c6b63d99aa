import type { Finding } from '../../model/finding.js';
import { readableCaseId } from '../../report/specs/readable-id.js';
import { plural } from '../../report/words.js';
import type { ChangedCase, Comparison } from './compare-runs.js';

/** Changed test cases that are named; the rest is counted. */
const MAX_CASES = 12;

const lines = (word: string, findings: readonly Finding[]): readonly string[] =>
  findings.map(({ severity, title }) => `${word.padEnd(9)} ${severity.padEnd(8)} ${title}`);

const caseLine = ({ id, before, after }: ChangedCase): string => `  ${readableCaseId(id)}  ${before} -> ${after}`;

/** What changed between two runs, the new findings first. Ends with a newline. */
export function comparisonText({ added, ongoing, resolved, changed, unmatched }: Comparison): string {
  const worse = changed.filter(({ after }) => after === 'fail');
  const better = changed.filter(({ before, after }) => before === 'fail' && after === 'pass');
  const shown = [...worse, ...better].slice(0, MAX_CASES);
  const hidden = worse.length + better.length - shown.length;
  return [
    ...lines('NEW', added),
    ...lines('ONGOING', ongoing),
    ...lines('RESOLVED', resolved),
    ...(added.length + ongoing.length + resolved.length === 0 ? ['no finding in either run'] : []),
    `newly failing: ${plural(worse.length, 'test case')}; passing again: ${better.length}`,
    ...shown.map(caseLine),
    ...(hidden === 0 ? [] : [`  … and ${plural(hidden, 'test case')} more`]),
    ...(unmatched === 0 ? [] : [`in one of the runs only: ${plural(unmatched, 'test case')}`]),
    '',
  ].join('\n');
}
