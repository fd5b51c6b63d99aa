import { sumBy } from 'es-toolkit';
import { idsOf, type Selected } from '../../../cli/cluster-run/select.js';
import { SPECS_CHECK } from '../../../model/spec.js';
import { plural } from '../../../report/words.js';
import { onlyCases } from '../../only-cases.js';
import type { Subject } from '../../run-checks.js';
import { findByIdOrThrow } from '../suite-plan.js';
import type { FileSelection, RunJob } from './protocol.js';
import { type ListedSpec, selectTests } from './selected-tests.js';

export interface RunScope {
  readonly selected: readonly ListedSpec[];
  readonly narrowed: Selected;
  readonly notices: readonly string[];
}

const countTests = (specs: readonly ListedSpec[]): number => sumBy(specs, ({ tests }) => tests.length);

function unmatchedFilterNotices(allSpecs: readonly ListedSpec[], { files, deselectedTags = [] }: FileSelection): readonly string[] {
  const hasNameFilter = files.some(({ namePattern }) => namePattern !== undefined);
  if (files.length === 0 || (!hasNameFilter && deselectedTags.length === 0)) return [];
  return [`${plural(allSpecs.length, 'spec')} skipped: ${hasNameFilter ? '-t' : '--tags-filter'} selects none.`];
}

/** The option `checks` applies only if no filter drops a test. Of several shards, the one with the first spec runs those checks. */
export function runScopeOf({ cluster, checks }: Subject, allSpecs: readonly ListedSpec[], job: RunJob): RunScope {
  const { options, files, filesOfOtherShards = [], deselectedTags } = job;
  const required = (cluster.require ?? []).filter((id) => id !== SPECS_CHECK);
  const wanted = options.checks ?? (options.quick === true ? 'all' : required);
  const extraChecks = wanted === 'all' ? checks : wanted.map((id) => findByIdOrThrow('check', id, checks));
  const selected = selectTests(allSpecs, files, deselectedTags);
  const testsOfAllShards = countTests(selected) + countTests(selectTests(allSpecs, filesOfOtherShards, deselectedTags));
  const isFiltered = testsOfAllShards < countTests(allSpecs);
  const hasAllTests = countTests(selected) === countTests(allSpecs);
  const runsChecks = extraChecks.length > 0 && !isFiltered && selected.some(({ file }) => file === allSpecs[0]?.file);

  const cases = new Set(selected.flatMap(({ tests }) => idsOf(tests)));
  const included = checks.flatMap((check) => {
    const runsInFull = check.id === SPECS_CHECK ? hasAllTests : runsChecks && extraChecks.includes(check);
    return runsInFull ? [check] : onlyCases([check], cases);
  });
  const specNames = selected.flatMap(({ spec }) => spec?.name ?? []);
  // A list of spec names cannot describe a run that also has checks or short forms.
  const hasOnlySpecs = !runsChecks && specNames.length === selected.length;
  const narrowed = {
    checks: included,
    namedChecks: wanted === 'all' ? undefined : wanted,
    quick: options.quick,
    skipped: idsOf(checks).filter((id) => !idsOf(included).includes(id)),
    specs: !hasAllTests && hasOnlySpecs ? specNames : undefined,
  };

  if (testsOfAllShards === 0) return { selected, narrowed, notices: unmatchedFilterNotices(allSpecs, job) };
  const whyNoChecks = isFiltered ? 'they run only if every spec is selected' : 'another shard runs them';
  return { selected, narrowed, notices: runsChecks || extraChecks.length === 0 ? [] : [`The checks are skipped: ${whyNoChecks}.`] };
}
