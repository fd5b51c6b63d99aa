import process from 'node:process';
import type { RunView } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { isEqual, omit, uniq } from 'es-toolkit';
import { type LabSpec, routesOfNode } from '../../spec/spec.js';
import { startLab } from '../../start-lab.js';
import { expectedResponses } from '../../user-files/expected-responses.js';
import type { ReproductionPlan } from '../plan-reproduction.js';
import type { RecordedFinding, RecordedResults } from '../recorded-findings.js';
import { listingsOfNode } from '../recorded-listings.js';
import { kindOf } from '../recorded-replay.js';
import { providerStatusOf } from '../recorded-response.js';
import type { Search, SearchOptions } from '../search.js';
import { decisiveObservation, isFailedChat, isSpecCase, type JudgedCase, SPECS_CHECK, specFailureOf } from '../spec-failures.js';
import { type Attempt, type Outcome, runTrial } from '../trial.js';
import { createEndpointFinder, labOnFiles, type RecordedCluster, type RecordedProvider } from './lab-on-files.js';
import { failsOnResponse, recordedProviders } from './recorded-providers.js';
import { writeRegressionTest } from './write-regression-test.js';

export interface OnFilesOptions extends Pick<SearchOptions, 'engine' | 'nodeKind'> {
  readonly config: readonly string[];
  readonly folder: string;
}

export interface SearchOnFiles extends Search {
  readonly test: string | undefined;
  readonly providers: readonly RecordedProvider[];
  /** The nodes that listed other rotations than their files have. */
  readonly otherNodes: readonly string[];
}

function failuresOfSpecs({ recorded, failedSpecs }: ReproductionPlan): RecordedResults {
  const isRun = (testCase: JudgedCase): boolean =>
    isSpecCase(testCase) && testCase.verdict.status === 'fail' && failedSpecs.some(({ name }) => name === testCase.cell.part);
  const findings = recorded.findings.flatMap(({ finding, failures, ...all }): readonly RecordedFinding[] => {
    const cases = all.cases.filter(isRun);
    const ids = cases.map(({ id }) => id);
    return cases.length === 0 ? [] : [{ finding, isMain: true, cases, failures: failures.filter(({ id }) => ids.includes(id)) }];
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
  // No file keeps a provider up, so that it answers itself.
  if (specFailureOf(view, testCase)?.assertion?.kind === 'answeredBy') return 'not-reproduced';
  const observation = decisiveObservation(view, testCase);
  if (observation === undefined || !failsOnResponse(view, testCase)) return 'reproduced';
  // A 404 may come from a wrong model or endpoint in the files. Other errors are the provider's own.
  if (isFailedChat(observation)) return providerStatusOf(observation) === 404 ? 'replayed' : 'not-reproduced';
  return parseModel(kindOf(observation, [])?.model ?? '')?.kind === 'provider' ? 'not-reproduced' : 'replayed';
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

/**
 * Runs the failed specs on the team's files: first with providers that return what the specs expect, then with those of the record.
 * It writes a test for the specs that a change of the files can repair.
 */
export async function reproduceOnFiles(
  view: RunView,
  plan: ReproductionPlan,
  { folder, ...options }: OnFilesOptions,
  log: (line: string) => void,
): Promise<SearchOnFiles> {
  const recorded = failuresOfSpecs(plan);
  const { spec, undeclared, upstreamHeader } = plan.shape;
  const specsOf = (findings: readonly RecordedFinding[]) => {
    const names = uniq(findings.flatMap(({ cases }) => cases.map(({ cell }) => cell.part)));
    return (spec.specs ?? []).filter((_, index) => names.includes(plan.failedSpecs[index]?.name));
  };
  const clusterWith = (providers: readonly RecordedProvider[]): RecordedCluster => ({
    version: 1,
    providers: [...providers],
    script: [...expectedResponses({ ...view.ctx.cluster, routes: [], specs: plan.failedSpecs })],
    upstreamHeader,
    undeclared: [...undeclared],
    // The files replace the providers and routes.
    spec: { ...omit(spec, ['specs', 'nodeRoutes']), providers: spec.providers.slice(0, 1), rotations: [], autoselects: [] },
  });
  const labWith = (providers: readonly RecordedProvider[]) =>
    labOnFiles({ ...options, from: process.cwd(), specs: specsOf(recorded.findings), recorded: clusterWith(providers) });
  const labOptions = labWith([]);
  const files = labOptions.shape?.spec ?? spec;
  const result = { spec: files, untried: 0, otherNodes: nodesWithOtherRotations(view, files) };
  if (recorded.findings.length === 0) return { ...result, best: undefined, trials: [], providers: [], test: undefined };

  await using lab = await startLab({ ...labOptions, log });
  const openIn = ({ trial }: Attempt) => recorded.findings.filter((_, index) => trial.findings[index]?.outcome === 'not-reproduced');
  const plain = await runTrial(lab, { faults: [] }, recorded);
  const replayed = openIn(plain);
  const cases = replayed.flatMap((finding) => finding.cases);
  const nodesOf = createEndpointFinder(options.config, spec);
  const isUniform = ({ provider }: RecordedProvider): boolean =>
    uniq(spec.nodes.flatMap(({ id }) => listingsOfNode(view, id).providers.get(provider)?.endpoint ?? [])).length < 2;
  // A deployment may fill in the endpoints. The provider's id is then all that the files and the record share.
  const providers = (cases.length === 0 ? [] : recordedProviders(view, files, cases)).map((rule) =>
    isUniform(rule) && nodesOf(rule).length === 0 ? omit(rule, ['endpoint']) : rule,
  );
  const replay = providers.length === 0 ? undefined : labWith(providers).replay;
  const best = replay === undefined ? plain : judgeFiles(view, recorded, await runTrial(lab, { faults: [], replay, replayed }, recorded));

  const specs = specsOf(recorded.findings.filter((finding) => !openIn(best).includes(finding)));
  const test = specs.length === 0 ? undefined : await writeRegressionTest(folder, { ...options, specs, recorded: clusterWith(providers) });
  return { ...result, best, trials: uniq([plain, best]).map(({ trial }) => trial), providers, test };
}
