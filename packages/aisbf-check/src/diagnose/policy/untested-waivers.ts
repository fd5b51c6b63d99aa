import type { Waiver } from '../../cluster-file/cluster.js';
import { casesOfCheck, dataString, isConclusive } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { isFilteredOrShard, missingShardsIn } from '../../record/gaps.js';
import { casesBySpec } from '../facts/spec-cases.js';
import { findDefinition } from '../findings/catalogue.js';
import { currentFindingId } from './finding-aliases.js';
import { QUICK_FINDINGS } from './quick-findings.js';

const names = ({ culprits }: Waiver, factor: string, name = ''): boolean =>
  culprits.includes(name) || culprits.includes(`${factor}:${name}`);

function concernsSpec(waiver: Waiver, spec: string): boolean {
  if (waiver.specs !== undefined) return waiver.specs.includes(spec);
  return waiver.finding === 'spec-fails-on-component' || names(waiver, 'spec', spec);
}

function lacksResult(view: RunView, spec: string): boolean {
  const tests = casesBySpec(view).get(spec) ?? [];
  if (tests.length === 0) return true;
  return tests.some(({ result: { status } }) => status !== 'pass' && status !== 'fail');
}

const hasTestedDatabaseOf = (view: RunView, waiver: Waiver): boolean =>
  casesOfCheck(view, 'shared-database').some((judged) => isConclusive(judged) && names(waiver, 'environment', judged.factors.environment));

/** Whether the run left out tests that could have shown the finding of a waiver. It cannot tell then that the waiver is unused. */
export function isUntested(view: RunView, waiver: Waiver): boolean {
  const { record } = view;
  if (isFilteredOrShard(record.started) || missingShardsIn(record).length > 0) return true;
  const definition = findDefinition(currentFindingId(waiver.finding));
  if (definition === undefined) return false;
  const skippedLaterStages = (record.planned?.leftOut ?? record.ended?.cutShort) !== undefined;
  if (skippedLaterStages && !QUICK_FINDINGS.has(definition.id)) return true;
  if (view.ctx.cluster.specs?.some(({ name }) => concernsSpec(waiver, name) && lacksResult(view, name))) return true;
  const isAboutNeighbour = view.ctx.cluster.neighbours.some(({ name }) => names(waiver, 'environment', name));
  if (definition.id === 'database-shared-with-environment' && isAboutNeighbour) return !hasTestedDatabaseOf(view, waiver);

  // Only chats show that a provider or a route fails.
  if (view.ctx.cluster.allow.includes('spends')) return false;
  const unsent = view.cases.filter((judged) => dataString(judged, 'because') === 'effect-not-allowed');
  return definition.layer === 'provider' || unsent.some(({ test }) => names(waiver, 'route', test.route));
}
