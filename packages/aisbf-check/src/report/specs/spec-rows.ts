import { countBy } from 'es-toolkit';
import { plural } from '../../model/plural.js';
import type { ResultStatus } from '../../model/test-result.js';
import { worstFirst } from '../worst-first.js';
import type { SpecSummary, SpecTestSummary } from './spec-summary.js';

export interface SpecRow {
  readonly spec: SpecSummary;
  /** For example `4 passed`, `1 of 4 failed` or `skipped: needs --allow spends`. */
  readonly result: string;
  /** For example `48–61 ms`. It is empty if nothing was sent. */
  readonly latency: string;
  /** If the spec polls until a condition is met, this says how long each node took, such as `met after 340 ms on aisbf-3`. Otherwise it is empty. */
  readonly convergence: string;
}

export const STATUS_WORDS: Readonly<Record<ResultStatus, string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'inconclusive',
  'not-evaluated': 'skipped',
  'not-applicable': 'not applicable',
};

const MAX_NODES_IN_ROW = 8;

function resultText({ status, severity, tests }: SpecSummary): string {
  const matching = tests.filter((test) => test.status === status);
  const countPrefix = matching.length === tests.length ? '' : `${matching.length} of ${tests.length} `;
  if (status === 'pass') {
    const flaky = matching.filter((test) => test.flaky).length;
    return `${matching.length} passed${flaky === 0 ? '' : `, ${flaky} flaky`}`;
  }
  if (status === 'fail' || status === 'unknown') {
    const warningNote = status === 'fail' && severity === 'warning' ? ' (warning)' : '';
    return `${matching.length} of ${tests.length} ${STATUS_WORDS[status]}${warningNote}`;
  }
  const [first] = matching;
  const reasonWithoutPrefix = (first?.reason ?? '').replace(/^(skipped:?|not sent:) /, '');
  const reason = first?.allow === undefined ? reasonWithoutPrefix : `needs --allow ${first.allow}`;
  return `${countPrefix}${STATUS_WORDS[status]}: ${reason}`;
}

export function latencyText(tests: readonly SpecTestSummary[]): string {
  const latencies = tests.map(({ latencyMs }) => latencyMs).filter((ms) => ms !== null);
  const times = latencies.map((ms) => Math.round(ms)).sort((a, b) => a - b);
  const [fastest, slowest] = [times[0], times.at(-1)];
  if (fastest === undefined) return '';
  return fastest === slowest ? `${fastest} ms` : `${fastest}–${slowest} ms`;
}

export function convergenceText(tests: readonly SpecTestSummary[], maxNodes = Number.POSITIVE_INFINITY): string {
  const longest = new Map<string, number>();
  for (const { convergedAfterMs = {} } of tests)
    for (const [node, ms] of Object.entries(convergedAfterMs)) longest.set(node, Math.max(ms, longest.get(node) ?? 0));
  if (longest.size === 0) return '';
  const shown = [...longest].sort(([, a], [, b]) => b - a).slice(0, maxNodes);
  const overflowNote = longest.size === shown.length ? '' : `, no later on ${plural(longest.size - shown.length, 'other node')}`;
  return `met after ${shown.map(([node, ms]) => `${Math.round(ms)} ms on ${node}`).join(', ')}${overflowNote}`;
}

export function statusCounts(specs: readonly SpecSummary[]): string {
  const wordsOf = ({ status, tests }: SpecSummary): string =>
    status === 'not-evaluated' && tests.some((test) => test.status === 'pass') ? 'partly skipped' : STATUS_WORDS[status];
  const counts = countBy(
    worstFirst(specs, ({ status }) => [status]),
    wordsOf,
  );
  return Object.entries(counts)
    .map(([words, count]) => `${count} ${words}`)
    .join(', ');
}

export function specRows(
  specs: readonly SpecSummary[],
  limit: number,
): { readonly rows: readonly SpecRow[]; readonly hiddenRowsNote: string } {
  const sorted = worstFirst(specs, ({ status }) => [status]);
  const hidden = sorted.slice(limit);
  return {
    rows: sorted.slice(0, limit).map((spec) => ({
      spec,
      result: resultText(spec),
      latency: latencyText(spec.tests),
      convergence: convergenceText(spec.tests, MAX_NODES_IN_ROW),
    })),
    hiddenRowsNote: hidden.length === 0 ? '' : `… and ${plural(hidden.length, 'more spec')} (${statusCounts(hidden)})`,
  };
}

export function lackingPermissionText(specs: readonly SpecSummary[] = []): string {
  const missingPermissionOf = ({ tests }: SpecSummary) => tests.find(({ allow }) => allow !== undefined)?.allow;
  const needed = specs.map(missingPermissionOf).filter((allow) => allow !== undefined);
  return Object.entries(countBy(needed, (allow) => allow))
    .map(([allow, count]) => `${plural(count, 'spec')} skipped: ${count === 1 ? 'it needs' : 'they need'} --allow ${allow}.`)
    .join(' ');
}
