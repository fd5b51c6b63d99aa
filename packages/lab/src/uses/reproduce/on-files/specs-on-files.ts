import type { RunView } from 'aisbf-check/runs';
import { classifyError } from 'aisbf-check/runs';
import { difference, intersection, omit, partition, uniq } from 'es-toolkit';
import type { Replay } from '../../../components/replay/replay.js';
import type { Lab } from '../../../model/lab.js';
import { listingsOfNode } from '../../../team-files/run-record/recorded-listings.js';
import type { LabSpec } from '../../../topology/spec.js';
import { failsOnOwnCooldown } from '../cooldowns.js';
import { failureOf } from '../likeness.js';
import type { ReproductionPlan } from '../plan-reproduction.js';
import type { RecordedFinding, RecordedResults } from '../recorded-findings.js';
import { failsSometimes, isSpecCase, isUnsent, type JudgedCase, SPECS_CHECK, specFailureOf } from '../spec-failures.js';
import { type Attempt, type Outcome, type ReproductionTrial, runTrial } from '../trial.js';
import { cutAnswersIn, modelsInUse } from './assumptions.js';
import { createEndpointFinder, type RecordedCluster, type RecordedProvider } from './lab-on-files.js';
import { choicesIn } from './recorded-chats.js';
import { failsOnResponse, forRequestsAsReceived, recordedProviders } from './recorded-providers.js';
import { visibleEdits } from './visible-edits.js';

/** Describes how the providers of a lab respond. */
export type ProviderBehaviour = Pick<RecordedCluster, 'providers' | 'assumptions'>;

export interface SpecLab {
  /** The folders of `--config`. */
  readonly config: readonly string[];
  readonly files: LabSpec;
  /** The names of the specs for which the lab can make up an answer that passes. */
  readonly scriptedSpecs: readonly string[];
  start(): Promise<Lab>;
  replayOf(behaviour: ProviderBehaviour): Replay | undefined;
}

export interface SpecsOnFiles {
  readonly best: Attempt;
  readonly trials: readonly ReproductionTrial[];
  /** The recorded failures that the lab did not show. */
  readonly missing: readonly JudgedCase[];
  /** The names of the specs that failed as recorded, and get a test. */
  readonly shown: readonly string[];
  /** The names of the specs that failed as recorded only because a provider rejected its key. */
  readonly needKeys: readonly string[];
  /** The edits to which the test reacts where `behaviour` stands in for the cause. */
  readonly edits: readonly string[];
  readonly behaviour: ProviderBehaviour;
}

const variesInRecord = ({ cases }: RunView, { test }: JudgedCase): boolean =>
  cases.some(
    (other) =>
      other.test.part === test.part && other.test.identity === test.identity && other.test.node !== undefined && failsSometimes(other),
  );

export function failuresOfSpecs(view: RunView, { recorded, failedSpecs }: ReproductionPlan): RecordedResults {
  const isRun = (judged: JudgedCase): boolean =>
    isSpecCase(judged) &&
    (judged.result.status === 'fail' || isUnsent(judged)) &&
    failedSpecs.some(({ name }) => name === judged.test.part);
  const findings = recorded.findings.flatMap(({ finding, failures, ...all }): readonly RecordedFinding[] => {
    const [unsent, sent] = partition(all.cases.filter(isRun), isUnsent);
    const [inCooldown, answered] = partition(sent, (judged) => failsOnOwnCooldown(view, judged));
    const cases = [...answered, ...inCooldown, ...unsent];
    // A spec that was held back or met the run's own cooldown might have passed, so it decides the outcome only if no other does.
    const ids = ([answered, inCooldown].find(({ length }) => length > 0) ?? unsent).map(({ id }) => id);
    return cases.length === 0 ? [] : [{ ...all, finding, isMain: true, cases, failures: failures.filter(({ id }) => ids.includes(id)) }];
  });
  // A provider of this lab is wrong every time, so it also fails the tests that passed by chance.
  const lucky = view.cases.filter((one) => isSpecCase(one) && variesInRecord(view, one)).map(({ id }) => id);
  return { findings, passed: new Set(difference([...recorded.passed], lucky)), checks: [SPECS_CHECK], failingChecks: [SPECS_CHECK] };
}

/** Says what it means for the files that a test case fails once the providers behave as recorded. */
export function outcomeWithProviders(view: RunView, judged: JudgedCase): Outcome {
  if (failsOnOwnCooldown(view, judged)) return 'replayed';
  // The lab's nodes differ in nothing but their files.
  const passesElsewhere = view.cases.some(({ test, result }) => test.part === judged.test.part && result.status === 'pass');
  if (passesElsewhere && !variesInRecord(view, judged)) return 'reproduced';
  // A rotation whose members are in cooldown quotes no response of theirs.
  if (failureOf(view, judged).members !== undefined) return 'replayed';
  const restsOnProvider =
    isUnsent(judged) || specFailureOf(view, judged)?.assertion?.kind === 'answeredBy' || failsOnResponse(view, judged);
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

export const specNamesOf = (cases: readonly JudgedCase[]): readonly string[] => uniq(cases.flatMap(({ test }) => test.part ?? []));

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

export const rejectsKey = ({ response: { status = 0, body = '' } }: RecordedProvider): boolean =>
  status >= 400 && classifyError({ text: body, status }) === 'credentials';

/** Runs the failed specs on the team's files: first with providers that return what the specs expect, then with those of the record. */
export async function trySpecsOnFiles(view: RunView, recorded: RecordedResults, specLab: SpecLab): Promise<SpecsOnFiles> {
  const { config, files, scriptedSpecs } = specLab;
  const failed = recorded.findings.flatMap(({ cases }) => cases);
  await using lab = await specLab.start();
  const setup = { faults: [], scriptedSpecs };
  const choices = choicesIn(view, files, failed);
  const assumedOnly = { assumptions: { cutAnswers: cutAnswersIn(view, failed, []), choices } };
  const plain = await runTrial(lab, { ...setup, replay: assumedOnly }, recorded);

  const { calls = [] } = plain;
  const open = missingIn(recorded, plain);
  const cutAnswers = cutAnswersIn(view, failed, calls);
  const rules = open.length === 0 ? [] : withoutUnknownEndpoints(recordedProviders(view, files, open, calls), view, config, files);
  const replayed = recorded.findings.filter(({ cases }) => intersection(cases, open).length > 0);
  async function tryWith(providers: RecordedProvider[]): Promise<Attempt> {
    const replay = providers.length === 0 ? undefined : specLab.replayOf({ providers, assumptions: { cutAnswers, choices } });
    return replay === undefined ? plain : judgeFiles(view, recorded, await runTrial(lab, { ...setup, replay, replayed }, recorded));
  }
  function shownIn(attempt: Attempt): readonly string[] {
    const failedInLab = (attempt.view?.cases ?? []).filter(({ result }) => result.status === 'fail');
    return intersection(specNamesOf(difference(failed, missingIn(recorded, attempt))), specNamesOf(failedInLab));
  }
  const best = await tryWith([...rules]);
  // A lab never has the team's keys, so a test would stay red with a new key. It gets only the specs that fail with working keys too.
  const testedRules = rules.filter((rule) => !rejectsKey(rule));
  const tested = testedRules.length === rules.length ? best : await tryWith(testedRules);

  const models = modelsInUse(files, [...calls, ...(best.calls ?? [])]);
  return {
    best,
    trials: uniq([plain, best]).map(({ trial }) => trial),
    missing: missingIn(recorded, best),
    shown: shownIn(tested),
    needKeys: difference(shownIn(best), shownIn(tested)),
    edits: visibleEdits(tested.calls ?? [], cutAnswers),
    behaviour: { providers: [...forRequestsAsReceived(testedRules, tested.calls ?? [])], assumptions: { models, cutAnswers, choices } },
  };
}
