import type { Assessment, Cluster, Route, RunView } from 'aisbf-check';
import { parseModel } from 'aisbf-check/runs';
import { isEqual, uniq, uniqBy, uniqWith } from 'es-toolkit';
import type { ScriptRule } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import type { LabSpec } from '../spec/spec.js';
import { withAutoselect, withRole } from '../user-files/declared-shape.js';
import { expectedResponses, promptOf } from '../user-files/expected-responses.js';
import { modelCallsInSpecs, type Spec } from '../user-files/spec-calls.js';
import { preferredMember, recordedNodeRoutes } from './node-routes.js';
import { recordedListings } from './recorded-listings.js';
import { createLabProvider, labShapeFromListings, labShapeFromRun, type RecordedShape, recordedCluster } from './recorded-shape.js';
import { failsOnWords, isSpecCase, type JudgedCase, type SpecFailure, specFailureOf } from './spec-failures.js';
import { comesFromSpecs, findingsOfChecks } from './trial.js';
import { whyNotRunnable, writtenSpec } from './written-spec.js';

export interface ReproductionPlan {
  /** The recorded run, without the test cases that a lab cannot be compared with. */
  readonly recorded: Assessment;
  readonly shape: RecordedShape;
  /** One sentence for each failed spec that no lab can reproduce. */
  readonly leftOut: readonly string[];
}

/** Returns a healthy lab that also has the models and accounts that the specs name. */
function shapeForSpecs(view: RunView, specs: readonly Spec[]): RecordedShape {
  if (specs.length === 0) return labShapeFromRun(view);
  const declared = recordedCluster(view);
  const calls = modelCallsInSpecs(specs);
  const routesOfSpecs = calls
    .filter(({ model, shouldSucceed }) => shouldSucceed && parseModel(model) !== undefined)
    .map(({ model, identities }): Route => ({ id: model, model, identities, expect: { status: 200 } }));
  const cluster: Cluster = {
    ...declared,
    identities: declared.identities.map((identity) => withRole(identity, declared, calls)),
    routes: withAutoselect([...declared.routes, ...routesOfSpecs]),
  };
  const listings = recordedListings(view);
  const { spec, ...shape } = labShapeFromListings(cluster, listings, parseModel);
  return {
    ...shape,
    spec: {
      ...spec,
      // Unlike the lab's default type, `kilo` passes streams and tools on.
      providers: spec.providers.map((one) => (listings.providers.has(one.id) ? one : createLabProvider(one.id, 'kilo', one.model))),
      routes: uniqBy(spec.routes, ({ id }) => id).filter(({ id }) => declared.routes.some((route) => route.id === id)),
      allowsHarm: declared.allow.includes('harm'),
      dashboards: (declared.dashboards ?? []).map(({ id, username }) => ({ id, username })),
    },
  };
}

const completionSchema = z.object({ choices: z.array(z.object({ message: z.object({ content: z.string() }) })) });

function recordedText({ seen }: RunView, { verdict }: JudgedCase): string | undefined {
  const outcome = seen.get(verdict.evidence[0] ?? '')?.outcome;
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'http') return undefined;
  try {
    return completionSchema.parse(JSON.parse(outcome.answer.body)).choices[0]?.message.content;
  } catch {
    // A stream or a tool call has no single text.
    return undefined;
  }
}

/** If a node's route leads to another model than on the nodes that pass, returns a rule with which that model gives its wrong reply. */
function replyOfOtherModel(view: RunView, lab: LabSpec, { testCase, spec, step }: SpecFailure): ScriptRule | undefined {
  const [call] = modelCallsInSpecs([{ ...spec, steps: step === undefined ? [] : [step] }]);
  if (call === undefined) return undefined;
  const memberOn = ({ cell }: JudgedCase) => (cell.node === undefined ? undefined : preferredMember(lab, cell.node, call.model));
  const member = memberOn(testCase);
  const passing = view.cells
    .filter((other) => isSpecCase(other) && other.cell.part === spec.name && other.verdict.status === 'pass')
    .flatMap((other) => memberOn(other) ?? []);
  if (member === undefined || passing.length === 0 || passing.some((other) => isEqual(other, member))) return undefined;
  return { when: { ...member, contains: promptOf(call.messages) }, text: recordedText(view, testCase) ?? 'The reply of another model.' };
}

/** Plans a lab in which each node has its recorded routes, and in which the failed specs of the record run. */
export function planReproduction(assessment: Assessment): ReproductionPlan {
  const { view } = assessment;
  const allFailures = view.cells.flatMap((testCase) => specFailureOf(view, testCase) ?? []);
  // Which node the balancer picks is chance, so its test says nothing about a spec that fails on a node.
  const dependsOnChance = ({ cell }: JudgedCase): boolean =>
    cell.entry === 'balancer' && allFailures.some(({ spec, testCase }) => spec.name === cell.part && testCase.cell.entry === 'direct');
  const failures = allFailures.filter(({ testCase }) => !dependsOnChance(testCase));
  const unsentNames = findingsOfChecks(assessment.document)
    .filter(comesFromSpecs)
    .flatMap((finding) => finding.specs ?? []);
  const unsent = (view.ctx.cluster.specs ?? []).filter(({ name }) => unsentNames.includes(name));
  const runnable = uniq([...failures.map(({ spec }) => spec), ...unsent]).filter((spec) => whyNotRunnable(spec) === undefined);

  const healthy = shapeForSpecs(view, runnable);
  const calledModels = [...view.ctx.cluster.routes, ...modelCallsInSpecs(runnable)].map(({ model }) => model);
  const nodeRoutes = recordedNodeRoutes(view, healthy.spec, calledModels);
  const lab: LabSpec = { ...healthy.spec, ...(nodeRoutes.length > 0 && { nodeRoutes }) };

  function whyLeftOut(failure: SpecFailure): string | undefined {
    const { spec, testCase } = failure;
    if (!runnable.includes(spec)) return `Spec "${spec.name}" cannot run in the lab: ${whyNotRunnable(spec)}.`;
    if (!failsOnWords(failure) || replyOfOtherModel(view, lab, failure) !== undefined) return undefined;
    return `A real model's output failed spec "${spec.name}", and the lab has no model: ${testCase.verdict.reason}`;
  }
  const kept = failures.filter((failure) => whyLeftOut(failure) === undefined);
  const dropped = failures.filter((failure) => !kept.includes(failure));
  const specs = runnable.filter((spec) => unsent.includes(spec) || kept.some((failure) => failure.spec === spec));
  const failedAssertions = kept.flatMap(({ assertion }) => assertion ?? []);
  const isCompared = (testCase: JudgedCase): boolean =>
    !isSpecCase(testCase) ||
    testCase.verdict.status === 'not-evaluated' ||
    kept.some((failure) => failure.testCase === testCase) ||
    (testCase.verdict.status === 'pass' && !dependsOnChance(testCase));
  const wrongReplies = kept.filter(failsOnWords).flatMap((failure) => replyOfOtherModel(view, lab, failure) ?? []);
  return {
    recorded: { ...assessment, view: { ...view, cells: view.cells.filter(isCompared) } },
    shape: {
      ...healthy,
      spec: { ...lab, ...(specs.length > 0 && { specs: specs.map((spec) => writtenSpec(spec, failedAssertions)) }) },
      script: uniqWith([...wrongReplies, ...expectedResponses({ ...view.ctx.cluster, routes: [], specs })], isEqual),
    },
    leftOut: uniqBy(dropped, ({ spec }) => spec).flatMap((failure) => whyLeftOut(failure) ?? []),
  };
}
