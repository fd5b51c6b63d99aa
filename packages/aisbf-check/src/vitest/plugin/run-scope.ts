import { difference } from 'es-toolkit';
import type { Check } from '../../engine/check.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { onlyCases } from '../../run/only-cases.js';
import type { Subject } from '../../run/run-checks.js';
import { idsOf, type Selected } from '../../run/selected.js';
import { findByIdOrThrow } from '../suite-plan.js';
import { checkTestName } from '../test-names.js';
import type { FileSelection, RunJob, SelectedFile } from './protocol.js';
import { countTests, type ListedSpec, listChecks, listSpecs, matchesName, selectTests } from './selected-tests.js';
import { UnchangedSpecs } from './unchanged-specs.js';

/** The tests that a project has, and those that Vitest has selected. */
export interface RunScope {
  readonly clusterFile: string;
  readonly allSpecs: readonly ListedSpec[];
  readonly selectedSpecs: readonly ListedSpec[];
  /** The specs that watch mode does not send again. They are not among the selected ones. */
  readonly unchangedSpecs: readonly ListedSpec[];
  readonly memory: UnchangedSpecs;
  /** The checks that are tests of the cluster file. */
  readonly listedChecks: readonly Check[];
  readonly selectedChecks: readonly Check[];
  /** True if the options ask for every check. */
  readonly wantsAllChecks: boolean;
  /** False if Vitest skips the cluster file, and would skip a finding in it too. */
  readonly runsClusterFile: boolean;
  readonly narrowed: Selected;
}

/** The test of a check has no line and no tag, so a filter that asks for one selects no check. */
function selectionOfChecks(clusterFile: string, { files, deselectedTags = [] }: FileSelection): SelectedFile | undefined {
  const asksForTag = deselectedTags.some((tags) => tags.length === 0);
  return asksForTag ? undefined : files.find(({ file, lines = [] }) => file === clusterFile && lines.length === 0);
}

export function runScopeOf(subject: Subject, clusterFile: string, job: RunJob): RunScope {
  const { cluster, checks } = subject;
  const { options, deselectedTags = [] } = job;
  const allSpecs = listSpecs(subject, clusterFile);
  const wanted = options.checks ?? (options.quick === true ? 'all' : (cluster.require ?? []));
  const namedChecks = wanted === 'all' ? undefined : wanted.filter((id) => id !== SPECS_CHECK);
  const wantedChecks = namedChecks?.map((id) => findByIdOrThrow('check', id, checks)) ?? checks.filter(({ id }) => id !== SPECS_CHECK);
  const listedChecks = namedChecks === undefined ? listChecks({ cluster, checks: wantedChecks }) : wantedChecks;

  const specTestsIn = (path: string): number => countTests(allSpecs.filter(({ file }) => file === path));
  const files = job.files.map((selected) => {
    const firstFinding = specTestsIn(selected.file) + (selected.file === clusterFile ? listedChecks.length : 0);
    // A finding comes from several tests, so the id of a finding selects its whole file.
    return selected.positions?.some((position) => position >= firstFinding) ? { ...selected, positions: undefined } : selected;
  });
  const matchingSpecs = selectTests(allSpecs, files, deselectedTags);
  const memory = new UnchangedSpecs(cluster, clusterFile, job);
  const unchangedSpecs = memory.among(matchingSpecs);
  const selectedSpecs = difference(matchingSpecs, unchangedSpecs);
  const hasAllTests = countTests(selectedSpecs) === countTests(allSpecs);

  const selection = selectionOfChecks(clusterFile, { files, deselectedTags });
  const isWholeFile = selection !== undefined && (selection.namePattern ?? selection.positions) === undefined;
  const selectedChecks = listedChecks
    .filter((_, index) => selection?.positions?.includes(specTestsIn(clusterFile) + index) ?? true)
    .filter((check) => selection !== undefined && matchesName(selection, checkTestName(check)));
  // A check that does not apply has no test. It still runs, because `require` may name it.
  const checksToRun = isWholeFile ? wantedChecks : selectedChecks;

  const cases = new Set(selectedSpecs.flatMap(({ tests }) => idsOf(tests)));
  const included = checks.flatMap((check) => {
    const runsInFull = check.id === SPECS_CHECK ? hasAllTests : checksToRun.includes(check);
    return runsInFull ? [check] : onlyCases([check], cases);
  });
  // A run without a test case still gives the findings about the cluster file, such as an expired waiver.
  const withoutCases = checks.filter(({ id }) => id === SPECS_CHECK).map((check) => ({ ...check, cells: () => [] }));
  const checksOfRun = included.length > 0 ? included : withoutCases;
  const specNames = selectedSpecs.flatMap(({ spec }) => spec?.name ?? []);
  // A list of spec names cannot describe a run that also has checks or short forms.
  const hasOnlySpecs = checksToRun.length === 0 && specNames.length > 0 && specNames.length === selectedSpecs.length;
  return {
    clusterFile,
    allSpecs,
    selectedSpecs,
    unchangedSpecs,
    memory,
    listedChecks,
    selectedChecks,
    wantsAllChecks: wanted === 'all',
    runsClusterFile: isWholeFile || selectedChecks.length > 0 || selectedSpecs.some(({ file }) => file === clusterFile),
    narrowed: {
      checks: checksOfRun,
      namedChecks,
      quick: options.quick,
      skipped: idsOf(checks).filter((id) => !idsOf(checksOfRun).includes(id)),
      specs: !hasAllTests && hasOnlySpecs ? specNames : undefined,
    },
  };
}
