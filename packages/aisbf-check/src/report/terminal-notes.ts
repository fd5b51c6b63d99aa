import { mapByKnownKey } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import type { Spent } from '../record/events.js';
import { spentBy } from '../record/spent.js';
import { lacksSettingOrPermission } from './additions.js';
import { convergenceOf, convergenceTable } from './convergence.js';
import { stageCoverage } from './coverage.js';
import { EVERY_IDENTITY } from './coverage-summary.js';
import type { Document } from './document.js';
import { plainTable } from './plain-table.js';
import { proxyText } from './proxy-text.js';
import { releaseText } from './release-text.js';
import { isSpecCase } from './specs/spec-cases.js';
import { testName } from './specs/test-name.js';
import type { Style } from './style.js';
import { wrap } from './wrap.js';

const LABEL_WIDTH = 14;
/** The text of a note begins after 2 spaces, the label and 1 more space. */
const NOTE_INDENT = LABEL_WIDTH + 3;

function renderNote(label: string, text: string, style: Style, width: number): string {
  return `  ${style.dim(label.padEnd(LABEL_WIDTH))} ${wrap(text, width, NOTE_INDENT)}`;
}

/** The note is omitted for a failed run, because the failure causes most of its skips. */
export function renderSkipped(view: RunView, { verdict, inconclusive }: Document, style: Style, width: number): string {
  if (verdict === 'fail') return '';
  const skipped = view.cases.filter(({ result }) => result.status === 'not-evaluated');
  // Other sections already list 3 kinds of skip: those for a missing setting or permission, specs, and inconclusive
  // checks.
  const unreported = skipped
    .filter((judged) => !lacksSettingOrPermission(judged) && !isSpecCase(judged))
    .filter(({ test }) => !inconclusive.some(({ check }) => check === test.check));
  const [firstCheck, ...otherChecks] = mapByKnownKey(unreported, ({ test }) => test.check).keys();
  if (firstCheck === undefined) return '';
  const more = otherChecks.length === 0 ? '' : ` (also tests of ${otherChecks.join(', ')})`;
  return renderNote('skipped', `${firstCheck}: ${unreported[0]?.result.reason}${more}`, style, width);
}

export function renderChecksWithoutResult({ checks }: Document, style: Style, width: number): string {
  const withoutResult = checks.filter(({ reason }) => reason !== null);
  return withoutResult.map(({ id, verdict, reason }) => renderNote(verdict, `${id}: ${reason}`, style, width)).join('\n');
}

/** Names the HTTP proxy, because it may have affected the results. */
export const renderProxy = ({ proxy }: Document, style: Style, width: number): string =>
  proxy === undefined ? '' : `${style.dim('proxy')}  ${wrap(proxyText(proxy), width, 'proxy  '.length)}`;

export function renderConvergence(view: RunView, style: Style): string {
  const tables = convergenceOf(view).map(convergenceTable);
  return tables.map(({ title, columns, rows }) => `  ${style.bold(title)}\n${plainTable(columns, rows)}`).join('\n\n');
}

/** Mentions the test cases that passed only on a retry. They produce no finding, but the user should know about them. */
export function renderFlaky(view: RunView, style: Style, width: number): string {
  const flaky = view.cases.filter(({ result }) => result.flaky === true);
  const [first] = flaky;
  if (first === undefined) return '';
  const more = flaky.length === 1 ? '' : ` (and ${flaky.length - 1} more like it)`;
  return renderNote('flaky', `${testName(first.test)}: ${first.result.reason}${more}`, style, width);
}

export const renderRemarks = ({ remarks = [] }: Document, style: Style, width: number): string =>
  remarks.map((remark) => renderNote('remark', remark, style, width)).join('\n');

export function renderDrained(view: RunView, width: number): string {
  const drained = view.ctx.cluster.nodes.flatMap(({ id, drain }) =>
    drain === undefined ? [] : [`${id} until ${drain.expires} (${drain.reason})`],
  );
  return drained.length === 0 ? '' : `  ${wrap(`drained, not probed: ${drained.join(', ')}`, width, 2)}`;
}

/** For a run that did not fail, the headline already says so. */
export function renderIdentityGap({ verdict, coverage }: Document, style: Style, width: number): string {
  const gap = coverage.notCovered.find(({ area }) => area === EVERY_IDENTITY);
  if (verdict !== 'fail' || gap === undefined) return '';
  const { area, declare, example } = gap;
  return renderNote('not tested', `${area}: ${declare}; to test all, set ${example}`, style, width);
}

/** A failed run has no headline that could say what `--quick` left out. */
export function renderLeftOut(view: RunView, { verdict }: Document, style: Style, width: number): string {
  const [gap] = stageCoverage(view);
  return verdict === 'fail' && gap !== undefined ? renderNote('not tested', `${gap.area} (${gap.declare})`, style, width) : '';
}

export function costText({ requests, completions }: Spent, durationMs: number | undefined): string {
  const time = durationMs === undefined ? 'the run did not end' : `${(durationMs / 1000).toFixed(1)} s`;
  return `${plural(requests, 'request')}, ${plural(completions, 'chat')}, ${time}`;
}

export function renderFooter(view: RunView, document: Document, width: number): string {
  const { ended, started } = view.record;
  const spent = costText(spentBy(view.record), ended?.durationMs);
  const stoppedAtCertainFinding = ended?.certain !== undefined;
  const stopWord = stoppedAtCertainFinding ? 'ended' : 'interrupted:';
  const interruption = ended?.interrupted === undefined ? '' : `${stopWord} ${ended.interrupted}`;
  const nodes = plural(started.cluster.nodes.length, 'node');
  const record = document.record === null ? '' : `\nrecord ${document.record}`;
  const parts = [nodes, releaseText(view), spent, interruption, `exit code ${document.exitCode}`].filter((part) => part !== '');
  const lines = [document.cluster];
  for (const part of parts) {
    const extended = `${lines.at(-1)} · ${part}`;
    if (extended.length <= width) lines[lines.length - 1] = extended;
    else lines.push(wrap(part, width));
  }
  return `${lines.join('\n')}${record}`;
}

export function renderProblems(view: RunView, style: Style, width: number): string {
  const problems = view.record.ended?.problems ?? [];
  // Only the first line of a problem is wrapped. The other lines are statements for the user to paste, which a line break would change.
  const lines = problems.flatMap((problem) => {
    const [sentence = '', ...statements] = problem.split('\n');
    return [`  ${style.yellow('!')} ${wrap(sentence, width, '  ! '.length)}`, ...statements.map((statement) => `    ${statement}`)];
  });
  return lines.join('\n');
}
