import process from 'node:process';
import { fingerprintOf, type RunView } from 'aisbf-check/runs';
import { difference, intersection, isEqual, omit, pick } from 'es-toolkit';
import { startLab } from '../../../api/start-lab.js';
import type { NodeKindName } from '../../../model/lab-options.js';
import { settingsThatFakesIgnore } from '../../../team-files/aisbf-config/ignored-settings.js';
import { rotationMembers } from '../../../team-files/aisbf-config/route-members.js';
import { expectedResponses } from '../../../team-files/cluster-file/expected-responses.js';
import { unscriptedExpectations } from '../../../team-files/cluster-file/unscripted.js';
import { listingsOfNode } from '../../../team-files/run-record/recorded-listings.js';
import type { LabSpec } from '../../../topology/spec.js';
import { specsForChecks } from '../control-specs.js';
import { type ReproductionPlan, shapeWithoutFiles } from '../plan-reproduction.js';
import type { RecordedFinding } from '../recorded-findings.js';
import type { Search, SearchOptions } from '../search.js';
import { isSpecCase, type JudgedCase } from '../spec-failures.js';
import type { Attempt, ReproductionTrial } from '../trial.js';
import { writtenSpec } from '../written-spec.js';
import { type CheckOutcome, restsOnChecks, tryChecksOnFiles } from './checks-on-files.js';
import { createControlRunner } from './control-labs.js';
import { labOnFiles, type RecordedCluster } from './lab-on-files.js';
import { failuresOfSpecs, type ProviderBehaviour, specNamesOf, trySpecsOnFiles } from './specs-on-files.js';
import { vagueErrors } from './vague-errors.js';
import { writeRegressionTest } from './write-regression-test.js';

export interface OnFilesOptions extends Pick<SearchOptions, 'engine' | 'python'> {
  /** By default, the settings in the files decide. */
  readonly nodeKind?: NodeKindName;
  /** The value of `--engine`. Without it, the test chooses when it runs. */
  readonly testEngine: SearchOptions['engine'] | undefined;
  readonly config: readonly string[];
  readonly folder: string;
}

export interface SearchOnFiles extends Search {
  readonly test: string | undefined;
  readonly nodeKind: NodeKindName;
  /** Nothing was tried then. */
  readonly isExport: boolean;
  /** The recorded failures of specs that the lab did not show. */
  readonly missing: readonly JudgedCase[];
  /** The specs of the test for which the lab cannot make up an answer that passes. */
  readonly unscripted: readonly string[];
  /** The nodes that listed other rotations than their files have. */
  readonly otherNodes: readonly string[];
  /** One item for each finding of checks that no spec of the test shows. */
  readonly checks: readonly CheckOutcome[];
  /** The specs that get no test, because a provider rejected its key. */
  readonly needKeys: readonly string[];
  /** The edits to which the test reacts where a recorded response or an assumption stands in for the cause. */
  readonly edits: readonly string[];
  /** Sentences on how the test can turn green without a repair. */
  readonly warnings: readonly string[];
}

const NOTHING_FOUND = {
  best: undefined,
  trials: [],
  untried: 0,
  missing: [],
  unscripted: [],
  otherNodes: [],
  checks: [],
  needKeys: [],
  edits: [],
  warnings: [],
};
const HEALTHY_PROVIDERS: ProviderBehaviour = { providers: [] };

function nodesWithOtherRotations(view: RunView, files: LabSpec): readonly string[] {
  const textsOf = (members: readonly { provider: string; model: string; weight?: number | undefined }[] = []) =>
    members.map(({ provider, model, weight = 1 }) => `${provider} ${model} ${weight}`).toSorted();
  function differs(node: string): boolean {
    const { rotations, ids } = listingsOfNode(view, node);
    const own = files.config?.byNode[node] ?? files.config?.shared;
    const written = new Map(own && Object.keys(own.rotations).map((id) => [id, rotationMembers(own, id)] as const));
    const lacksOne = [...written.keys()].some((id) => ids.rotations?.includes(id) === false);
    return lacksOne || [...rotations].some(([id, members]) => members.length > 0 && !isEqual(textsOf(members), textsOf(written.get(id))));
  }
  return files.nodes.map(({ id }) => id).filter(differs);
}

/** Describes the recorded cluster with the failed specs of these names. */
function clusterOf(view: RunView, { shape, failedSpecs }: ReproductionPlan, names: readonly string[]): RecordedCluster {
  const { spec, undeclared, upstreamHeader } = shape;
  return {
    version: 1,
    ...HEALTHY_PROVIDERS,
    script: [...expectedResponses({ ...view.ctx.cluster, routes: [], specs: failedSpecs })],
    upstreamHeader,
    undeclared: [...undeclared],
    spec: {
      ...omit(spec, ['nodeRoutes']),
      specs: (spec.specs ?? []).filter((_, index) => names.includes(failedSpecs[index]?.name ?? '')),
      // The files replace the providers and routes.
      providers: spec.providers.slice(0, 1),
      rotations: [],
      autoselects: [],
    },
  };
}

/** If a spec failed, the specs decide the outcome, and the findings of checks are listed after theirs. */
function bestOf(ofSpecs: Attempt | undefined, ofChecks: ReproductionTrial | undefined): Attempt | undefined {
  if (ofChecks === undefined) return ofSpecs;
  if (ofSpecs === undefined) return { setup: { faults: [] }, trial: ofChecks, labFindings: [], states: [] };
  const { findings } = ofSpecs.trial;
  const further = ofChecks.findings.filter(({ id, title }) => !findings.some((other) => other.id === id && other.title === title));
  return { ...ofSpecs, trial: { ...ofSpecs.trial, findings: [...findings, ...further] } };
}

/** Runs the failed specs and checks on the team's files, and writes a test for each spec and finding that fails as recorded. */
export async function reproduceOnFiles(
  view: RunView,
  plan: ReproductionPlan,
  { folder, testEngine, ...options }: OnFilesOptions,
  log: (line: string) => void,
): Promise<SearchOnFiles> {
  // Only an export stores its results.
  if (view.record.judged !== undefined)
    return { ...NOTHING_FOUND, isExport: true, spec: plan.shape.spec, nodeKind: 'fake', test: undefined };

  const ofSpecs = failuresOfSpecs(view, plan);
  const failedNames = specNamesOf(ofSpecs.findings.flatMap(({ cases }) => cases));
  const withFailedSpecs = clusterOf(view, plan, failedNames);
  const labWith = (recorded: RecordedCluster) => labOnFiles({ ...options, from: process.cwd(), recorded });
  const { nodeKind = 'fake', shape } = labWith(withFailedSpecs);
  const files = shape?.spec ?? plan.shape.spec;
  if (options.nodeKind === undefined && nodeKind === 'real') {
    log(`Using released nodes, because fake ones ignore ${settingsThatFakesIgnore(files).join(', ')}.`);
  }

  const cluster = { ...view.ctx.cluster, routes: [], specs: plan.failedSpecs };
  const unscripted = unscriptedExpectations(cluster, withFailedSpecs.script ?? []).map((expectation) => expectation.spec);
  const specs =
    failedNames.length === 0
      ? undefined
      : await trySpecsOnFiles(view, ofSpecs, {
          config: options.config,
          files,
          scriptedSpecs: difference(failedNames, unscripted),
          start: () => startLab({ ...labWith(withFailedSpecs), log }),
          replayOf: (behaviour) => labWith({ ...withFailedSpecs, ...behaviour }).replay,
        });
  const { shown = [], needKeys = [] } = specs ?? {};
  const edits = shown.length > 0 ? (specs?.edits ?? []) : [];

  const isShownBySpec = ({ cases }: RecordedFinding): boolean =>
    intersection(specNamesOf(cases.filter(isSpecCase)), [...shown, ...needKeys]).length > 0;
  const ofChecks = { ...plan.recorded, findings: plan.recorded.findings.filter((one) => restsOnChecks(one) && !isShownBySpec(one)) };
  const keptSpecs = plan.failedSpecs.filter(({ name }) => shown.includes(name));
  const withShownSpecs = clusterOf(view, plan, shown);
  const ofRoutes = specsForChecks(view, keptSpecs);
  const forChecks = { specsForChecks: ofRoutes.map((spec) => writtenSpec(spec)) };
  const runControl = createControlRunner(shapeWithoutFiles(view, [...keptSpecs, ...ofRoutes]), {
    ...pick(options, ['engine', 'python']),
    nodeKind,
    log,
  });
  const checks = await tryChecksOnFiles(
    view,
    ofChecks,
    () => startLab({ ...labWith({ ...withShownSpecs, ...forChecks }), log }),
    runControl,
  );
  const tested = checks.outcomes.flatMap(({ finding, test }) => (test === undefined ? [] : [[fingerprintOf(finding), test] as const]));

  const recorded = {
    ...withShownSpecs,
    ...(shown.length > 0 && specs?.behaviour),
    ...(tested.length > 0 && { ...forChecks, findings: Object.fromEntries(tested) }),
  };
  // A test that needs released nodes must not pass on a machine that has only fake ones.
  const needed = nodeKind === 'real' && { nodeKind };
  const hasTests = shown.length + tested.length > 0;
  return {
    best: bestOf(specs?.best, checks.trial),
    trials: [...(specs?.trials ?? []), ...(checks.trial === undefined ? [] : [checks.trial])],
    untried: 0,
    spec: files,
    nodeKind,
    isExport: false,
    missing: specs?.missing ?? [],
    unscripted: intersection(shown, unscripted),
    otherNodes: nodesWithOtherRotations(view, files),
    checks: checks.outcomes,
    needKeys,
    edits,
    warnings: vagueErrors(recorded.providers),
    test: hasTests ? await writeRegressionTest(folder, { ...options, ...needed, engine: testEngine, recorded, edits }) : undefined,
  };
}
