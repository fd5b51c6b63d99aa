import { mapByKnownKey } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import { repeatCommand } from './repeat.js';
import { readableCaseId } from './specs/readable-id.js';
import { isSpecCase } from './specs/spec-cases.js';
import type { Style } from './style.js';
import { MARKS } from './words.js';
import { wrap } from './wrap.js';

export interface CasesOptions {
  readonly style: Style;
  readonly width: number;
}

export interface CaseGroup {
  readonly first: JudgedCase;
  /** All test cases of the group, including `first`. */
  readonly members: readonly JudgedCase[];
}

export function groupSimilarCases(cases: readonly JudgedCase[], all: boolean): readonly CaseGroup[] {
  const groups = mapByKnownKey(cases, ({ id, test, result }) => {
    if (all) return id;
    return JSON.stringify([test.check, test.node, test.entry, test.vantage, result.status, result.code]);
  });
  return [...groups.values()].flatMap((members) => (members[0] === undefined ? [] : [{ first: members[0], members }]));
}

function groupLines({ first, members }: CaseGroup, { style, width }: CasesOptions): readonly string[] {
  const more = members.length === 1 ? '' : style.dim(` and ${members.length - 1} more like it`);
  const paint = first.result.status === 'fail' ? style.red : style.yellow;
  const indent = '    ';
  return [
    `  ${paint(MARKS[first.result.status])} ${wrap(`${readableCaseId(first.id)}${more}`, width, indent.length)}`,
    `${indent}${wrap(first.result.reason, width, indent.length)}`,
  ];
}

function commandLines(judged: JudgedCase, view: RunView, style: Style): readonly string[] {
  const command = repeatCommand(judged, view);
  const observations = judged.result.evidence.map((key) => view.responses.get(key));
  const tracedRequest = observations.find((observation) => observation?.traceparent !== undefined);
  return [
    // The command is never wrapped, so that it can be copied.
    ...(command === undefined ? [] : [`    ${style.cyan(command)}`]),
    ...(tracedRequest === undefined ? [] : [style.dim(`    sent at ${tracedRequest.at}, traceparent ${tracedRequest.traceparent}`)]),
  ];
}

/** The counts include specs, as the grid does. The cases do not, because specs have a section of their own. */
function unsuccessfulCasesOf(view: RunView): { readonly cases: readonly JudgedCase[]; readonly counts: string } {
  const failed = view.cases.filter(({ result }) => result.status === 'fail');
  const unknown = view.cases.filter(({ result }) => result.status === 'unknown');
  const counts = [
    ...(failed.length > 0 ? [`${plural(failed.length, 'test')} failed (${MARKS.fail})`] : []),
    ...(unknown.length > 0 ? [`${unknown.length} inconclusive (${MARKS.unknown})`] : []),
  ];
  return { cases: [...failed, ...unknown].filter((judged) => !isSpecCase(judged)), counts: counts.join(', ') };
}

export function renderFailingCases(view: RunView, options: CasesOptions): string {
  const { cases, counts } = unsuccessfulCasesOf(view);
  const lines = groupSimilarCases(cases, /* all */ true).flatMap((group) => [
    ...groupLines(group, options),
    options.style.dim(`    test id ${group.first.id}`),
    ...commandLines(group.first, view, options.style),
  ]);
  return lines.length === 0 ? '' : [options.style.bold(counts), ...lines].join('\n');
}

export function renderFailureSummary(view: RunView, maxGroups: number, options: CasesOptions): string {
  const { cases, counts } = unsuccessfulCasesOf(view);
  if (cases.length === 0) return '';
  const shown = groupSimilarCases(cases, /* all */ false).slice(0, maxGroups);
  const heading = options.style.dim(`  ${wrap(`${counts}; --all shows each with its command`, options.width, 2)}`);
  return [heading, ...shown.flatMap((group) => groupLines(group, options))].join('\n');
}
