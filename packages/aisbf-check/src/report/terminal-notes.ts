import { groupedBy } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import { spentBy } from '../record/spent.js';
import { needsAddition } from './additions.js';
import { convergenceOf, convergenceTable } from './convergence.js';
import { EVERY_IDENTITY } from './coverage-summary.js';
import type { Document } from './document.js';
import { plainTable } from './plain-table.js';
import { proxyText } from './proxy-text.js';
import { isSpecCase } from './specs/spec-cases.js';
import { specTestName } from './specs/test-name.js';
import type { Style } from './style.js';
import { plural } from './words.js';
import { wrap } from './wrap.js';

/** Explains skipped tests that no setting or permission would enable. A failed run omits this, because its skips mostly result from the failure. */
export function renderSkipped(view: RunView, { verdict, inconclusive }: Document, style: Style, width: number): string {
  if (verdict === 'fail') return '';
  const skipped = view.cells.filter(
    (testCase) => testCase.verdict.status === 'not-evaluated' && !needsAddition(testCase) && !isSpecCase(testCase),
  );
  const unreported = skipped.filter(({ cell }) => !inconclusive.some(({ check }) => check === cell.check));
  const [check, ...others] = groupedBy(unreported, ({ cell }) => cell.check).keys();
  if (check === undefined) return '';
  const more = others.length === 0 ? '' : ` (also tests of ${others.join(', ')})`;
  return `  ${style.dim('skipped'.padEnd(14))} ${wrap(`${check}: ${unreported[0]?.verdict.reason}${more}`, width, 17)}`;
}

/** Lists the checks that neither passed nor failed, with their reasons. */
export function renderChecksWithoutResult({ checks }: Document, style: Style, width: number): string {
  const lines = checks.flatMap(({ id, verdict, reason }) =>
    reason === null ? [] : [`  ${style.dim(verdict.padEnd(14))} ${wrap(`${id}: ${reason}`, width, 17)}`],
  );
  return lines.join('\n');
}

/** Names the HTTP proxy, because it may have affected the results below. */
export const renderProxy = ({ proxy }: Document, style: Style, width: number): string =>
  proxy === undefined ? '' : `${style.dim('proxy')}  ${wrap(proxyText(proxy), width, 7)}`;

export function renderConvergence(view: RunView, style: Style): string {
  const tables = convergenceOf(view).map(convergenceTable);
  return tables.map(({ title, columns, rows }) => `  ${style.bold(title)}\n${plainTable(columns, rows)}`).join('\n\n');
}

/** Mentions the test cases that passed only on a retry. They produce no finding, but the user should know about them. */
export function renderFlaky(view: RunView, style: Style, width: number): string {
  const flaky = view.cells.filter(({ verdict }) => verdict.flaky === true);
  const [first] = flaky;
  if (first === undefined) return '';
  const more = flaky.length === 1 ? '' : ` (and ${flaky.length - 1} more like it)`;
  return `  ${style.dim('flaky'.padEnd(14))} ${wrap(`${isSpecCase(first) ? specTestName(first.cell) : first.id}: ${first.verdict.reason}${more}`, width, 17)}`;
}

export const renderRemarks = ({ remarks = [] }: Document, style: Style, width: number): string =>
  remarks.map((remark) => `  ${style.dim('remark'.padEnd(14))} ${wrap(remark, width, 17)}`).join('\n');

export function renderDrained(view: RunView): string {
  const drained = view.ctx.cluster.nodes.flatMap(({ id, drain }) =>
    drain === undefined ? [] : [`${id} until ${drain.expires} (${drain.reason})`],
  );
  return drained.length === 0 ? '' : `  drained, not probed: ${drained.join(', ')}`;
}

/** Notes that the budget did not cover every identity on every node. Only a failed run needs this, because otherwise the headline says it. */
export function renderIdentityGap({ verdict, coverage }: Document, style: Style, width: number): string {
  const gap = coverage.notCovered.find(({ area }) => area === EVERY_IDENTITY);
  if (verdict !== 'fail' || gap === undefined) return '';
  return `  ${style.dim('not tested'.padEnd(14))} ${wrap(`${gap.area}: ${gap.declare}; to test all, set ${gap.example}`, width, 17)}`;
}

export function renderFooter(view: RunView, document: Document): string {
  const { ended, started } = view.record;
  const time = ended === undefined ? 'the run did not end' : `${(ended.durationMs / 1000).toFixed(1)} s`;
  const { requests, completions } = spentBy(view.record);
  const spent = `${plural(requests, 'request')}, ${plural(completions, 'completion')}, ${time}`;
  const interruption =
    ended?.interrupted === undefined ? '' : ` · ${ended.certain === undefined ? 'interrupted:' : 'ended'} ${ended.interrupted}`;
  const nodes = plural(started.cluster.nodes.length, 'node');
  const record = document.record === null ? '' : `\nrecord ${document.record}`;
  return `${document.cluster} · ${nodes} · contract ${document.contract} · ${spent}${interruption} · exit code ${document.exitCode}${record}`;
}

/** Lists the errors of aisbf-check itself. They are shown whatever the result is. */
export function renderProblems(view: RunView, style: Style, width: number): string {
  const problems = view.record.ended?.problems ?? [];
  // The lines after the first are statements to paste, which a line break would change.
  const lines = problems.flatMap((problem) => {
    const [sentence = '', ...statements] = problem.split('\n');
    return [`  ${style.yellow('!')} ${wrap(sentence, width, 4)}`, ...statements.map((statement) => `    ${statement}`)];
  });
  return lines.join('\n');
}
