import type { Finding } from '../../model/finding.js';
import { plural } from '../../model/plural.js';
import { readableCaseId } from '../../report/specs/readable-id.js';
import type { ChangedCase, Comparison } from './compare-runs.js';

const MAX_LISTED_CASES = 12;

const findingLines = (label: string, findings: readonly Finding[]): readonly string[] =>
  findings.map(({ severity, title }) => `${label.padEnd(9)} ${severity.padEnd(8)} ${title}`);

const caseLine = ({ id, before, after }: ChangedCase): string => `  ${readableCaseId(id)}  ${before} -> ${after}`;

export function comparisonText({ added, ongoing, resolved, untested = [], changed, unmatched }: Comparison): string {
  const newlyFailing = changed.filter(({ after }) => after === 'fail');
  const passingAgain = changed.filter(({ before, after }) => before === 'fail' && after === 'pass');
  const shown = [...newlyFailing, ...passingAgain].slice(0, MAX_LISTED_CASES);
  const hiddenCount = newlyFailing.length + passingAgain.length - shown.length;
  const hasFindings = [added, ongoing, resolved, untested].some((findings) => findings.length > 0);
  return [
    ...findingLines('NEW', added),
    ...findingLines('ONGOING', ongoing),
    ...findingLines('RESOLVED', resolved),
    ...findingLines('UNTESTED', untested),
    ...(hasFindings ? [] : ['no finding in either run']),
    `newly failing: ${plural(newlyFailing.length, 'test')}; passing again: ${passingAgain.length}`,
    ...shown.map(caseLine),
    ...(hiddenCount === 0 ? [] : [`  … and ${plural(hiddenCount, 'test')} more`]),
    ...(unmatched === 0 ? [] : [`in only one of the runs: ${plural(unmatched, 'test')}`]),
    '',
  ].join('\n');
}
