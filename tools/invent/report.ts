import type { Finding } from 'aisbf-check';
import { suspectsName } from 'aisbf-check/runs';
import { groupBy } from 'es-toolkit';
import { expectationOf } from './expectation.js';
import type { Failure } from './failure.js';
import { type Judgement, judge } from './judge.js';
import type { Outcome } from './outcome.js';

export type Tried = Outcome & { readonly failure: Failure };
type Judged = Tried & Judgement;
type Test = (result: Judged) => boolean;

const MISSES: Readonly<Record<string, Test>> = {
  'component missed': (one) => !one.isComponentRight,
  'pattern missed': (one) => !one.isPatternRight,
  'somebody innocent': (one) => one.innocent.length > 0,
  'silent PASS': (one) => one.isSilentPass,
};

/** Each figure has a name, a test, and the minimum and maximum of its target range in percent. */
const FIGURES: readonly (readonly [string, Test, number, number])[] = [
  ['component right', (one) => one.isComponentRight, 90, 100],
  ['pattern right', (one) => one.isPatternRight, 80, 100],
  ['exactly the drawn pattern', (one) => one.isPatternExact, 0, 100],
  ['somebody innocent', (one) => one.innocent.length > 0, 0, 2],
  ['silent PASS', (one) => one.isSilentPass, 0, 5],
  ['more than one finding', (one) => one.document.findings.length > 1, 0, 100],
  ['struck no request of the run', (one) => one.struck === 0, 0, 100],
  ['repeated: this machine was too busy', (one) => one.busyRuns > 0, 0, 100],
  ['too busy both times', (one) => one.busyRuns > 1, 0, 100],
];

const row = (cases: readonly (string | number)[]): string => `| ${cases.join(' | ')} |`;

function missesBy(kind: 'site' | 'pattern', all: readonly Judged[]): string {
  const head = [kind, 'tried', ...Object.keys(MISSES)];
  const rows = Object.entries(groupBy(all, ({ failure }) => failure[kind])).map(([name, own]) =>
    row([name, own.length, ...Object.values(MISSES).map((test) => own.filter(test).length)]),
  );
  return [row(head), row(head.map(() => '---')), ...rows.toSorted()].join('\n');
}

const findingText = (finding: Finding): string => `${finding.id} (${suspectsName(finding.culprits)}; ${finding.pattern ?? 'no pattern'})`;

function missText(result: Judged): readonly string[] {
  const misses = Object.entries(MISSES).flatMap(([name, test]) => (test(result) ? name : []));
  const { failure, struck, concerned, document } = result;
  const diagnosis = [`exit code ${document.exitCode}`, ...document.findings.map(findingText)].join(', ');
  const where = expectationOf(failure).names.join(' and ');
  return misses.length === 0
    ? []
    : [`${failure.name} at ${where}, ${struck} of ${concerned} requests: ${misses.join(', ')}\n    ${diagnosis}`];
}

/** Reports how well the diagnosis identified randomly generated failures: every miss, the misses by kind, and the totals. */
export function reportOf(tried: readonly Tried[]): { readonly text: string; readonly meetsAims: boolean } {
  const all = tried.map((one) => ({ ...one, ...judge(one.document.findings, one.document.exitCode, expectationOf(one.failure)) }));
  const figures = FIGURES.map(([name, test, least, most]) => {
    const count = all.filter(test).length;
    const percent = (100 * count) / Math.max(1, all.length);
    const isMet = percent >= least && percent <= most;
    const aim = isMet ? '' : `, the aim is ${percent < least ? least : most} %`;
    return { isMet, line: `${name}: ${count} of ${all.length} (${percent.toFixed(1)} %${aim})` };
  });
  const parts = [
    all.flatMap(missText).join('\n'),
    missesBy('site', all),
    missesBy('pattern', all),
    figures.map(({ line }) => line).join('\n'),
  ];
  return { text: parts.join('\n\n'), meetsAims: figures.every(({ isMet }) => isMet) };
}
