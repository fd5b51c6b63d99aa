import { groupedBy } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { repeatCommand } from './repeat.js';
import { isSpecCase } from './specs/spec-cases.js';
import type { Style } from './style.js';
import { MARKS, plural } from './words.js';
import { wrap } from './wrap.js';

export interface CasesOptions {
  readonly style: Style;
  readonly width: number;
}

export interface CaseGroup {
  readonly first: JudgedCase;
  readonly cells: readonly JudgedCase[];
}

/** Test cases of one check on one node that failed in the same way say the same thing. */
export function groupsOf(cases: readonly JudgedCase[], all: boolean): readonly CaseGroup[] {
  const groups = groupedBy(cases, ({ id, cell, verdict }) =>
    all ? id : JSON.stringify([cell.check, cell.node, cell.entry, cell.vantage, verdict.status, verdict.code]),
  );
  return [...groups.values()].flatMap((members) => (members[0] === undefined ? [] : [{ first: members[0], cells: members }]));
}

function groupLines({ first, cells }: CaseGroup, { style, width }: CasesOptions): readonly string[] {
  const more = cells.length === 1 ? '' : style.dim(` and ${cells.length - 1} more like it`);
  const paint = first.verdict.status === 'fail' ? style.red : style.yellow;
  return [`  ${paint(MARKS[first.verdict.status])} ${first.id}${more}`, `    ${wrap(first.verdict.reason, width, 4)}`];
}

function commandLines(testCase: JudgedCase, view: RunView, style: Style): readonly string[] {
  const command = repeatCommand(testCase, view);
  const sent = testCase.verdict.evidence.map((key) => view.seen.get(key)).find((one) => one?.traceparent !== undefined);
  return [
    // Never wrapped: it is there to be copied.
    ...(command === undefined ? [] : [`    ${style.cyan(command)}`]),
    ...(sent === undefined ? [] : [style.dim(`    sent at ${sent.at}, traceparent ${sent.traceparent}`)]),
  ];
}

/** Failures of specs are left out: they have a section of their own. */
function troubledIn(view: RunView): { readonly troubled: readonly JudgedCase[]; readonly counts: string } {
  const cells = view.cells.filter((testCase) => !isSpecCase(testCase));
  const failed = cells.filter(({ verdict }) => verdict.status === 'fail');
  const unknown = cells.filter(({ verdict }) => verdict.status === 'unknown');
  const counts = [
    ...(failed.length > 0 ? [`${plural(failed.length, 'test')} failed (${MARKS.fail})`] : []),
    ...(unknown.length > 0 ? [`${unknown.length} inconclusive (${MARKS.unknown})`] : []),
  ];
  return { troubled: [...failed, ...unknown], counts: counts.join(', ') };
}

/** Every failed and inconclusive test, with the command that repeats it. Empty where there is none. */
export function renderFailingCases(view: RunView, options: CasesOptions): string {
  const { troubled, counts } = troubledIn(view);
  const lines = groupsOf(troubled, true).flatMap((one) => [...groupLines(one, options), ...commandLines(one.first, view, options.style)]);
  return lines.length === 0 ? '' : [options.style.bold(counts), ...lines].join('\n');
}

/** How many tests failed, and the reasons of the first `examples` groups of them. Empty where none did. */
export function renderFailureSummary(view: RunView, examples: number, options: CasesOptions): string {
  const { troubled, counts } = troubledIn(view);
  if (troubled.length === 0) return '';
  const shown = groupsOf(troubled, false).slice(0, examples);
  const head = options.style.dim(`  ${counts}; --all shows each with its command`);
  return [head, ...shown.flatMap((group) => groupLines(group, options))].join('\n');
}
