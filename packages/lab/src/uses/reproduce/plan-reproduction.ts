import type { Assessment, Cluster, Route, RunView } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { isEqual, partition, union, uniqBy, uniqWith } from 'es-toolkit';
import type { ScriptRule } from 'fake-aisbf/upstreams';
import type { Replay } from '../../components/replay/replay.js';
import { withAutoselect, withRole } from '../../team-files/cluster-file/declared-shape.js';
import { expectedResponses, promptOf } from '../../team-files/cluster-file/expected-responses.js';
import { modelCallsInSpecs, type Spec } from '../../team-files/cluster-file/spec-calls.js';
import { type RecordedListings, recordedListings } from '../../team-files/run-record/recorded-listings.js';
import {
  createLabProvider,
  labShapeFromListings,
  type RecordedShape,
  recordedCluster,
} from '../../team-files/run-record/recorded-shape.js';
import type { LabSpec } from '../../topology/spec.js';
import { type ApplicationRequest, applicationRequests } from './application/application-requests.js';
import { controlSpecs, sparingControls, specsForChecks } from './control-specs.js';
import { withPrefixGroups } from './node-prefixes.js';
import { preferredMember, recordedNodeRoutes } from './node-routes.js';
import { chatsPerRound } from './on-files/member-turns.js';
import { badMembers, blamesOnlyProviders } from './origins/bad-members.js';
import { type RecordedFinding, type RecordedResults, recordedResults } from './recorded-findings.js';
import { type HarmlessNodes, harmlessNodes, type ReplayDepth, recordedReplay } from './recorded-replay.js';
import { createAddressRemover, readingOf } from './recorded-response.js';
import { retiredMembers } from './retired-members.js';
import {
  decisiveObservation,
  failsOnWords,
  isSpecCase,
  type JudgedCase,
  SPECS_CHECK,
  type SpecFailure,
  specFailureOf,
} from './spec-failures.js';
import { whyNotRunnable, writtenSpec } from './written-spec.js';

export interface ReproductionPlan extends HarmlessNodes {
  readonly recorded: RecordedResults;
  readonly failedSpecs: readonly Spec[];
  readonly shape: RecordedShape;
  /** The requests that a plain client sends to the lab's balancer. */
  readonly requests: readonly ApplicationRequest[];
  /** One sentence for each failed spec that no lab can reproduce. */
  readonly leftOut: readonly string[];
  /** True if the bad members of rotations explain every finding that decides the result. */
  readonly isDueToMembers: boolean;
  replayOf(findings: readonly RecordedFinding[], depth: ReplayDepth): Replay;
}

/** Each further request needs a reset of the lab, which may restart its nodes. */
const MAX_APPLICATION_REQUESTS = 3;

/** Returns a healthy lab that also has the models and accounts that the specs name. */
function shapeForSpecs(view: RunView, specs: readonly Spec[], listings: RecordedListings): RecordedShape {
  const declared = recordedCluster(view);
  if (specs.length === 0) return labShapeFromListings(declared, listings, view.ctx.contract.parseModel);
  const calls = modelCallsInSpecs(specs);
  const routesOfSpecs = calls
    .filter(({ model, shouldSucceed }) => shouldSucceed && parseModel(model) !== undefined)
    .map(({ model, identities }): Route => ({ id: model, model, identities, expect: { status: 200 } }));
  const cluster: Cluster = {
    ...declared,
    identities: declared.identities.map((identity) => withRole(identity, declared, calls)),
    routes: withAutoselect([...declared.routes, ...routesOfSpecs]),
  };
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

const NO_LISTINGS: RecordedListings = { providers: new Map(), rotations: new Map(), autoselects: new Map() };

/** Returns a lab with the routes that the cluster file and these specs name. What the nodes listed came from the team's files, and stays out. */
export function shapeWithoutFiles(view: RunView, specs: readonly Spec[]): RecordedShape {
  const shape = shapeForSpecs(view, specs, NO_LISTINGS);
  return {
    ...shape,
    spec: { ...shape.spec, ...(specs.length > 0 && { specs: specs.map((spec) => writtenSpec(spec)) }) },
    script: expectedResponses({ ...view.ctx.cluster, routes: [], specs }),
  };
}

function recordedText(view: RunView, judged: JudgedCase): string | undefined {
  const observation = decisiveObservation(view, judged);
  return (observation && createAddressRemover(view)({ text: readingOf(observation).meaning.text }).text) || undefined;
}

/** If a node's route leads to another model than on the nodes that pass, returns a rule with which that model gives its wrong reply. */
function replyOfOtherModel(view: RunView, lab: LabSpec, { judged, spec, step }: SpecFailure): ScriptRule | undefined {
  const [call] = modelCallsInSpecs([{ ...spec, steps: step === undefined ? [] : [step] }]);
  if (call === undefined) return undefined;
  const memberOn = ({ test }: JudgedCase) => (test.node === undefined ? undefined : preferredMember(lab, test.node, call.model));
  const member = memberOn(judged);
  const passing = view.cases
    .filter((other) => isSpecCase(other) && other.test.part === spec.name && other.result.status === 'pass')
    .flatMap((other) => memberOn(other) ?? []);
  if (member === undefined || passing.length === 0 || passing.some((other) => isEqual(other, member))) return undefined;
  return { when: { ...member, contains: promptOf(call.messages) }, text: recordedText(view, judged) ?? 'The reply of another model.' };
}

/** Plans a lab in which each node has its recorded routes, and in which the failed specs and checks of the record run. */
export function planReproduction(assessment: Assessment, { sendsAllSpecs = false, isAnonymous = false } = {}): ReproductionPlan {
  const { view } = assessment;
  const allSpecs = view.ctx.cluster.specs ?? [];
  const unrunnable = allSpecs.filter((spec) => whyNotRunnable(spec) !== undefined).map(({ name }) => name);
  const recorded = recordedResults(assessment, unrunnable, sendsAllSpecs);
  const cases = [...view.cases.filter(({ result }) => result.status === 'fail'), ...recorded.findings.flatMap((one) => one.cases)];
  const failures = cases.flatMap((judged) => specFailureOf(view, judged) ?? []);
  const [dropped, failedSpecs] = partition(
    allSpecs.filter(({ name }) => cases.some((judged) => isSpecCase(judged) && judged.test.part === name)),
    ({ name }) => unrunnable.includes(name),
  );
  const controls = failedSpecs.length > 0 && isEqual(recorded.checks, [SPECS_CHECK]) ? controlSpecs(view) : [];
  // A finding without a test case rests on the chats of checks that passed.
  const restsOnChecks =
    cases.some((judged) => !isSpecCase(judged)) || recorded.findings.some((one) => one.isMain && one.cases.length === 0);
  // A check may fail on the text of a spec that passes, as for an old response in the cache.
  const checkedSpecs = allSpecs.filter(
    ({ name }) => !unrunnable.includes(name) && cases.some((judged) => !isSpecCase(judged) && judged.result.data['spec'] === name),
  );
  const wholeSpecs = union(failedSpecs, checkedSpecs);
  const specs = [...wholeSpecs, ...controls, ...(restsOnChecks ? specsForChecks(view, [...wholeSpecs, ...controls]) : [])];

  const failedOnCache = assessment.document.findings.flatMap(({ symptom, specs: names = [] }) =>
    symptom === 'stale-or-cross-environment-cache' ? names : [],
  );
  const requests = sendsAllSpecs
    ? []
    : applicationRequests(view, { failedOnCache, omitsPassed: isAnonymous }).slice(0, MAX_APPLICATION_REQUESTS);
  // The lab does not run a withheld spec, but needs its route and its answer for the application's request.
  const served = union(
    specs,
    allSpecs.filter(({ name }) => requests.some(({ spec }) => spec === name)),
  );

  const healthy = shapeForSpecs(view, served, recordedListings(view));
  const calledModels = [...view.ctx.cluster.routes, ...modelCallsInSpecs(served)].map(({ model }) => model);
  const nodeRoutes = recordedNodeRoutes(view, healthy.spec, calledModels);
  const lab: LabSpec = { ...healthy.spec, nodes: withPrefixGroups(view, healthy.spec.nodes), ...(nodeRoutes.length > 0 && { nodeRoutes }) };
  const failedAssertions = failures.flatMap(({ assertion }) => assertion ?? []);
  const wrongReplies = failures.filter(failsOnWords).flatMap((failure) => replyOfOtherModel(view, lab, failure) ?? []);
  const rejections = retiredMembers(view).map(({ rule }) => rule);
  const main = recorded.findings.filter(({ isMain }) => isMain);
  const specsNamed = (name: string) => allSpecs.filter((spec) => spec.name === name);
  return {
    recorded,
    failedSpecs,
    requests: requests.map((request) => ({
      ...request,
      chatsPerRound: Math.max(request.chatsPerRound ?? 1, chatsPerRound(lab, specsNamed(request.spec))),
    })),
    isDueToMembers: main.every((one) => blamesOnlyProviders(one.finding) && badMembers(view, [one]).length > 0),
    shape: {
      ...healthy,
      spec: { ...lab, ...(specs.length > 0 && { specs: specs.map((spec) => writtenSpec(spec, failedAssertions)) }) },
      script: uniqWith([...rejections, ...wrongReplies, ...expectedResponses({ ...view.ctx.cluster, routes: [], specs: served })], isEqual),
    },
    leftOut: dropped.map((spec) => `Spec "${spec.name}" cannot run in the lab: ${whyNotRunnable(spec)}.`),
    ...harmlessNodes(view, recorded.findings),
    replayOf(findings, depth) {
      const replay = recordedReplay(view, findings, failedSpecs, depth);
      return specs.length > failedSpecs.length ? sparingControls(replay) : replay;
    },
  };
}
