import type { ResultStatus } from '../../../packages/aisbf-check/src/model/test-result.js';
import { mergeStatuses } from '../../../packages/aisbf-check/src/report/check-summary.js';
import { badTargets } from './targets.js';

/** The results of the test cases, by check and then by target. */
export type Results = ReadonlyMap<string, ReadonlyMap<string, readonly ResultStatus[]>>;

const MARK: Readonly<Record<ResultStatus, string>> = {
  pass: 'PASS',
  fail: '✗',
  unknown: '?',
  'not-evaluated': '–',
  'not-applicable': ' ',
};

const markOf = (statuses: readonly ResultStatus[] | undefined): string => {
  const merged = mergeStatuses(statuses ?? []);
  return merged === undefined ? ' ' : MARK[merged];
};

/** Renders the snapshot bad-targets.md. */
export function renderTable(checks: readonly string[], results: Results): string {
  const numbers = badTargets.map((_, index) => String(index + 1));
  const rows = checks.map(
    (check) => `| \`${check}\` | ${badTargets.map(({ name }) => markOf(results.get(check)?.get(name))).join(' | ')} |`,
  );
  return `# Twenty bad targets

Written by \`npx vitest run tests/runner/bad-targets -u\`; the same test, without \`-u\`, fails where this page is out of date.

Every check runs against a cluster whose nodes, balancer and neighbours all respond like this: the table. It runs once more against one that responds
like this to chats only. No test passes on such a response, nothing crashes, and the error names the defect.

${badTargets.map(({ name, met }, index) => `${index + 1}. ${name}: ${met.join(', ')}`).join('\n')}

\`✗\` fail · \`?\` unknown · \`–\` skipped, with its reason · empty: no test of the check depends on such a response

| | ${numbers.join(' | ')} |
|---|${numbers.map(() => '---|').join('')}
${rows.join('\n')}
`;
}
