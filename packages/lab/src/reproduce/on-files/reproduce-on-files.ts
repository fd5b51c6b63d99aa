import process from 'node:process';
import type { RunView } from 'aisbf-check';
import { difference, intersection, isEqual, omit, partition, uniq } from 'es-toolkit';
import type { NodeKindName } from '../../lab-options.js';
import type { Assumptions } from '../../replay/replay.js';
import { type LabSpec, routesOfNode } from '../../spec/spec.js';
import { startLab } from '../../start-lab.js';
import { expectedResponses } from '../../user-files/expected-responses.js';
import { unscriptedExpectations } from '../../user-files/unscripted.js';
import type { ReproductionPlan } from '../plan-reproduction.js';
import type { RecordedFinding, RecordedResults } from '../recorded-findings.js';
import { listingsOfNode } from '../recorded-listings.js';
import type { Search, SearchOptions } from '../search.js';
import { isSpecCase, isUnsent, type JudgedCase, SPECS_CHECK, specFailureOf } from '../spec-failures.js';
import { type Attempt, type Outcome, runTrial } from '../trial.js';
import { cutAnswersIn, modelsInUse } from './assumptions.js';
import { createEndpointFinder, labOnFiles, type RecordedCluster, type RecordedProvider } from './lab-on-files.js';
import { settingsThatFakesIgnore } from './node-kind.js';
import { choicesIn } from './recorded-chats.js';
import { failsOnResponse, forRequestsAsReceived, recordedProviders } from './recorded-providers.js';
import { writeRegressionTest } from './write-regression-test.js';

export interface OnFilesOptions extends Pick<SearchOptions, 'engine'> {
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
  /** The recorded failures that the lab did not show. */
  readonly missing: readonly JudgedCase[];
  /** The specs of the test for which the lab cannot make up an answer that passes. */
  readonly unscripted: readonly string[];
  /** The nodes that listed other rotations than their files have. */
  readonly otherNodes: readonly string[];
}

function failuresOfSpecs({ recorded, failedSpecs }: ReproductionPlan): RecordedResults {
  const isRun = (testCase: JudgedCase): boolean =>
    isSpecCase(testCase) &&
    (testCase.verdict.status === 'fail' || isUnsent(testCase)) &&
    failedSpecs.some(({ name }) => name === testCase.cell.part);
  const findings = recorded.findings.flatMap(({ finding, failures, ...all }): readonly RecordedFinding[] => {
    const [unsent, sent] = partition(all.cases.filter(isRun), isUnsent);
    const cases = [...sent, ...unsent];
    // A spec that was held back might have passed, so it decides the outcome only if no spec was sent.
    const ids = (sent.length > 0 ? sent : unsent).map(({ id }) => id);
    return cases.length === 0
      ? []
      : [{ finding, kind: all.kind, isMain: true, cases, failures: failures.filter(({ id }) => ids.includes(id)) }];
  });
  return { findings, passed: recorded.passed, checks: [SPECS_CHECK], failingChecks: [SPECS_CHECK] };
}

function nodesWithOtherRotations(view: RunView, files: LabSpec): readonly string[] {
  const textsOf = (members: readonly { provider: string; model: string; weight?: number | undefined }[] = []) =>
    members.map(({ provider, model, weight = 1 }) => `${provider} ${model} ${weight}`).toSorted();
  function differs(node: string): boolean {
    const { rotations, ids } = listingsOfNode(view, node);
    const written = new Map(routesOfNode(files, node).rotations.map(({ id, members }) => [id, members]));
    const lacksOne = [...written.keys()].some((id) => ids.rotations?.includes(id) === false);
    return lacksOne || [...rotations].some(([id, members]) => members.length > 0 && !isEqual(textsOf(members), textsOf(written.get(id))));
  }
  return files.nodes.map(({ id }) => id).filter(differs);
}

/** Says what it means for the files that a test case fails once the providers behave as recorded. */
function outcomeWithProviders(view: RunView, testCase: JudgedCase): Outcome {
  // The lab's nodes differ in nothing but their files.
  if (view.cells.some(({ cell, verdict }) => cell.part === testCase.cell.part && verdict.status === 'pass')) return 'reproduced';
  const restsOnProvider =
    isUnsent(testCase) || specFailureOf(view, testCase)?.assertion?.kind === 'answeredBy' || failsOnResponse(view, testCase);
  return restsOnProvider ? 'replayed' : 'reproduced';
}

const worstOf = (outcomes: readonly Outcome[]): Outcome =>
  (['not-reproduced', 'replayed'] as const).find((outcome) => outcomes.includes(outcome)) ?? 'reproduced';

function judgeFiles(view: RunView, recorded: RecordedResults, attempt: Attempt): Attempt {
  const findings = attempt.trial.findings.map((summary, index) => {
    const cases = recorded.findings[index]?.cases ?? [];
    return summary.outcome === 'replayed' ? { ...summary, outcome: worstOf(cases.map((one) => outcomeWithProviders(view, one))) } : summary;
  });
  return { ...attempt, trial: { ...attempt.trial, findings, outcome: worstOf(findings.map(({ outcome }) => outcome)) } };
}

const specNamesOf = (cases: readonly JudgedCase[]): readonly string[] => uniq(cases.flatMap(({ cell }) => cell.part ?? []));

function missingIn({ findings }: RecordedResults, { trial }: Attempt): readonly JudgedCase[] {
  const ids = trial.findings.flatMap(({ missing }) => missing);
  return uniq(findings.flatMap(({ cases }) => cases)).filter(({ id }) => ids.includes(id));
}

/** A deployment may fill in the endpoints. The provider's id is then all that the files and the record share. */
function withoutUnknownEndpoints(rules: readonly RecordedProvider[], view: RunView, config: readonly string[], spec: LabSpec) {
  const nodesOf = createEndpointFinder(config, spec);
  const isUniform = ({ provider }: RecordedProvider): boolean =>
    uniq(spec.nodes.flatMap(({ id }) => listingsOfNode(view, id).providers.get(provider)?.endpoint ?? [])).length < 2;
  return rules.map((rule) => (isUniform(rule) && nodesOf(rule).length === 0 ? omit(rule, ['endpoint']) : rule));
}

/**
 * Runs the failed specs on the team's files: first with providers that return what the specs expect, then with those of the record.
 * It writes a test for each spec that fails as recorded.
 */
export async function reproduceOnFiles(
  view: RunView,
  plan: ReproductionPlan,
  { folder, testEngine, ...options }: OnFilesOptions,
  log: (line: string) => void,
): Promise<SearchOnFiles> {
  const recorded = failuresOfSpecs(plan);
  const { spec, undeclared, upstreamHeader } = plan.shape;
  const failed = recorded.findings.flatMap(({ cases }) => cases);
  const cluster = { ...view.ctx.cluster, routes: [], specs: plan.failedSpecs };
  const script = [...expectedResponses(cluster)];
  const clusterWith = (providers: readonly RecordedProvider[], assumptions: Assumptions, names = specNamesOf(failed)): RecordedCluster => ({
    version: 1,
    providers: [...providers],
    assumptions,
    script,
    upstreamHeader,
    undeclared: [...undeclared],
    spec: {
      ...omit(spec, ['nodeRoutes']),
      specs: (spec.specs ?? []).filter((_, index) => names.includes(plan.failedSpecs[index]?.name ?? '')),
      // The files replace the providers and routes.
      providers: spec.providers.slice(0, 1),
      rotations: [],
      autoselects: [],
    },
  });
  const labWith = (data: RecordedCluster) => labOnFiles({ ...options, from: process.cwd(), recorded: data });
  const { replay: _replay, nodeKind = 'fake', ...labOptions } = labWith(clusterWith([], { cutAnswers: [] }));
  const files = labOptions.shape?.spec ?? spec;
  const result = { spec: files, nodeKind, untried: 0, otherNodes: nodesWithOtherRotations(view, files) };
  if (failed.length === 0) return { ...result, best: undefined, trials: [], missing: [], unscripted: [], test: undefined };

  if (options.nodeKind === undefined && nodeKind === 'real') {
    log(`Using released nodes, because fake ones ignore ${settingsThatFakesIgnore(files).join(', ')}.`);
  }
  await using lab = await startLab({ ...labOptions, nodeKind, log });
  const unscripted = unscriptedExpectations(cluster, script).map((expectation) => expectation.spec);
  const setup = { faults: [], scriptedSpecs: difference(specNamesOf(failed), unscripted) };
  const choices = choicesIn(view, files, failed);
  const assumedOnly = { assumptions: { cutAnswers: cutAnswersIn(view, failed, []), choices } };
  const plain = await runTrial(lab, { ...setup, replay: assumedOnly }, recorded);

  const { calls = [] } = plain;
  const open = missingIn(recorded, plain);
  const cutAnswers = cutAnswersIn(view, failed, calls);
  const rules = open.length === 0 ? [] : withoutUnknownEndpoints(recordedProviders(view, files, open, calls), view, options.config, spec);
  const replayed = recorded.findings.filter(({ cases }) => intersection(cases, open).length > 0);
  const replay = rules.length === 0 ? undefined : labWith(clusterWith(rules, { cutAnswers, choices })).replay;
  const best = replay === undefined ? plain : judgeFiles(view, recorded, await runTrial(lab, { ...setup, replay, replayed }, recorded));

  const missing = missingIn(recorded, best);
  const failedInLab = (best.view?.cells ?? []).filter(({ verdict }) => verdict.status === 'fail');
  const shown = intersection(specNamesOf(difference(failed, missing)), specNamesOf(failedInLab));
  const models = modelsInUse(files, [...calls, ...(best.calls ?? [])]);
  const data = clusterWith(forRequestsAsReceived(rules, best.calls ?? []), { models, cutAnswers, choices }, shown);
  // A test that needs released nodes must not pass on a machine that has only fake ones.
  const needed = nodeKind === 'real' && { nodeKind };
  const test =
    shown.length === 0 ? undefined : await writeRegressionTest(folder, { ...options, ...needed, engine: testEngine, recorded: data });
  const trials = uniq([plain, best]).map(({ trial }) => trial);
  return { ...result, best, trials, missing, unscripted: intersection(shown, unscripted), test };
}
