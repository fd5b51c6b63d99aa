import type { Waiver } from '../../cluster-file/cluster.js';
import { dataString } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { isFilteredOrShard, missingShardsIn } from '../../record/gaps.js';
import { casesBySpec } from '../facts/spec-cases.js';
import { findDefinition } from '../findings/catalogue.js';
import { currentFindingId } from './finding-aliases.js';
import { QUICK_FINDINGS } from './quick-findings.js';

/** Whether the run left out tests that could have shown the finding of a waiver. It cannot tell then that the waiver is unused. */
export function isUntested(view: RunView, { finding, culprits, specs }: Waiver): boolean {
  const { record } = view;
  if (isFilteredOrShard(record.started) || missingShardsIn(record).length > 0) return true;
  const definition = findDefinition(currentFindingId(finding));
  if (definition === undefined) return false;
  if ((record.planned?.leftOut ?? record.ended?.cutShort) !== undefined && !QUICK_FINDINGS.has(definition.id)) return true;
  const names = (factor: string, name = ''): boolean => culprits.includes(name) || culprits.includes(`${factor}:${name}`);
  const concerns = (spec: string): boolean => specs?.includes(spec) ?? (definition.id === 'spec-fails-on-component' || names('spec', spec));

  const testsOf = (spec: string) => casesBySpec(view).get(spec) ?? [];
  const lacksResult = (spec: string): boolean =>
    testsOf(spec).length === 0 || testsOf(spec).some(({ verdict: { status } }) => status !== 'pass' && status !== 'fail');
  if (view.ctx.cluster.specs?.some(({ name }) => concerns(name) && lacksResult(name))) return true;

  // Only chats show that a provider or a route fails.
  if (view.ctx.cluster.allow.includes('spends')) return false;
  const unsent = view.cells.filter((testCase) => dataString(testCase, 'because') === 'effect-not-allowed');
  return definition.layer === 'provider' || unsent.some(({ cell }) => names('route', cell.route));
}
