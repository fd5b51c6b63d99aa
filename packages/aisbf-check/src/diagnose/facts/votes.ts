import { dataNumber, failedWith } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { specOfCase } from './spec-cases.js';

/** True if the test failed only because its node differs from the others. That does not show which of them is wrong. */
export function isOutvoted(view: RunView, judged: JudgedCase): boolean {
  if (!failedWith(judged, 'differs', 'differs-no-majority')) return false;
  // A spec that compares a node with the database fails with the same code.
  const assertions = specOfCase(view, judged)?.steps.flatMap(({ expect }) => expect) ?? [];
  return !assertions.some(({ kind, at }) => kind === 'sameAsRows' && at.line === dataNumber(judged, 'line'));
}
