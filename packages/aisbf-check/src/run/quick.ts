import { httpExchanges } from '../contracts/exchange.js';
import { contractOf } from '../contracts/registry.js';
import { isSkippedForProvider } from '../diagnose/claims/declared-routes.js';
import { diagnoseFully } from '../diagnose/diagnose.js';
import type { Cause } from '../diagnose/diagnosis.js';
import { isTokenProbe, isUnknownToken } from '../diagnose/facts/case-kinds.js';
import { specsUnsentAfterHang } from '../diagnose/facts/unsent-specs.js';
import { applyBaseline } from '../diagnose/policy/baseline.js';
import type { Check } from '../engine/check.js';
import { judgeRecord } from '../judge/judge.js';
import { isTimingFailure, observationsOf } from '../judge/observer/timing-failures.js';
import { casesWithIds, directCasesOn, hasCode, isChat, isFailedCase, isPassedCase } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import { isTimeout } from '../model/lost-connection.js';
import { SPECS_CHECK } from '../model/spec.js';
import type { Layer } from '../model/test-case.js';
import type { FindDoubt } from '../runner/quick-run.js';
import { BALANCER_TESTS } from '../runner/spot-check.js';
import { expectedRejectionOf } from '../specs/judge-rejection.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';
import { specOf } from '../specs/spec-of.js';
import { failsRun } from '../verdict/exit-code.js';
import type { AssessOptions } from './assess.js';
import { hasClearSuspect } from './early/certain-findings.js';

const NODE_TESTS = ['node-health/connections', 'node-health/steady'];
const WATCH_TESTS = [...NODE_TESTS, ...BALANCER_TESTS, 'redis-health', 'database-state/speed'];

/** The tests of the later stages that tell the causes in a layer apart. */
const TESTS_OF_LAYER: Readonly<Record<Layer, readonly string[]>> = {
  // The workers of a node can disagree about a token.
  auth: ['auth-matrix', ...NODE_TESTS],
  balancer: BALANCER_TESTS,
  cache: ['redis-health'],
  database: ['database-state/speed', ...NODE_TESTS],
  network: NODE_TESTS,
  node: NODE_TESTS,
  provider: [],
  route: [],
};

/** Without a suspect, no cause is ruled out. */
const allLeftOut = ({ record }: RunView): readonly string[] => record.planned?.leftOut?.map(({ check }) => check) ?? [];

/** Returns the audits whose subject is the kind of request that failed. The stage `verify` has no control for such a request. */
function auditsOfRequests(view: RunView, cases: readonly JudgedCase[]): readonly string[] {
  const failed = cases.filter(isFailedCase);
  const exchanges = httpExchanges(failed.flatMap((judged) => observationsOf(judged, view.responses)));
  const expectsRefusal = ({ test }: JudgedCase): boolean => specOf(view.ctx.cluster, test)?.steps.some(expectedRejectionOf) === true;
  const audits: Readonly<Record<string, boolean>> = {
    streaming: exchanges.some(({ request }) => request.chat?.stream === true),
    'request-size': exchanges.some(({ http }) => http?.status === 413),
    'dashboard-session': exchanges.some(({ request }) => request.jar !== undefined),
    'config-convergence': exchanges.some(({ request }) => request.step?.exclusiveTest !== undefined),
    'auth-matrix': exchanges.some(({ reading }) => reading.refusal !== undefined) || failed.some(expectsRefusal),
  };
  return Object.keys(audits).filter((check) => audits[check]);
}

/** These findings name what a client sees. Only watching tells whether a restart, a hang or a store is behind it. */
const SYMPTOMS: readonly string[] = ['node-drops-connections', 'every-node-drops-connections'];

/** True if a node rejected a token as unknown, and accepted it in another request. */
function isRejectedOnlySometimes(view: RunView, judged: JudgedCase): boolean {
  const { node = '', identity } = judged.test;
  const isAccepted = (other: JudgedCase): boolean =>
    other.test.identity === identity && isPassedCase(other) && (isChat(other) || isTokenProbe(other) || other.test.check === SPECS_CHECK);
  return isUnknownToken(judged) && directCasesOn(view, node).some(isAccepted);
}

/** Returns the tests that can prove a cause, or undefined if it is proven. */
function testsToProve(cause: Cause, view: RunView): readonly string[] | undefined {
  const { id, culprits, likely, layer, pattern = 'always' } = cause.finding;
  const cases = casesWithIds(view, cause.cases);
  const isOfBuiltInChecks = cases.some(({ test }) => declaredSpecNameOf(view.ctx.cluster, test) === undefined);
  if (isOfBuiltInChecks && culprits.length === 0) return allLeftOut(view);
  if (isOfBuiltInChecks && cause.isCorrelation === true) return [...WATCH_TESTS, 'auth-matrix'];
  if (cause.isGeneral === true || SYMPTOMS.includes(id)) return WATCH_TESTS;
  const hasLostEntries = layer === 'cache' && !cases.some((judged) => hasCode(judged, 'store-unreachable'));
  // One failed call cannot tell a node's link from a provider that fails some calls.
  const suspects = [...culprits, ...cause.finding.rivals.flat()];
  const isLink = ['node', 'provider'].every((kind) => suspects.some(({ factor }) => factor === kind));
  if (isLink || cases.some((judged) => isRejectedOnlySometimes(view, judged))) return [...NODE_TESTS, ...auditsOfRequests(view, cases)];
  if (hasClearSuspect(cause) && likely === undefined && !hasLostEntries) return undefined;
  const ofLayer = layer === null ? [] : TESTS_OF_LAYER[layer];
  // The watcher of a node also repeats the calls that fail only sometimes.
  const tests = ofLayer.length === 0 && pattern !== 'always' ? NODE_TESTS : ofLayer;
  return [...(cases.some(isTimingFailure) ? WATCH_TESTS : tests), ...auditsOfRequests(view, cases)];
}

/** Whether a chat suggests that a provider fails or is slow on some node. Only equal built-in chats on each node can tell. */
function needsControls(view: RunView, doubtful: readonly JudgedCase[]): boolean {
  const chats = httpExchanges(view.responses.all()).filter(
    ({ request }) => request.chat !== undefined && !request.step?.mayFailProvider && !request.testsMember,
  );
  const late = doubtful.filter((judged) => isTimingFailure(judged) || judged.result.flaky === true);
  const lateKeys = new Set(late.flatMap((judged) => observationsOf(judged, view.responses)).map(({ question }) => question.key));
  return chats.some(({ request, http, lost = '', reading: { meaning } }) => {
    const hasFailed = http !== undefined && meaning.code !== 'completed' && (meaning.reachedProvider || meaning.code === 'in-cooldown');
    return hasFailed || isTimeout(lost) || meaning.failedOver === true || lateKeys.has(request.key);
  });
}

const NOTHING_FOUND = { causes: [], explained: new Set<CaseId>() };

/** A quick run has no doubt if it has tested something, and has proven the cause of whatever fails the run. */
export const createDoubtFinder =
  (checks: readonly Check[], { now, baseline, failOn }: AssessOptions): FindDoubt =>
  (record, results) => {
    const view = { ...judgeRecord(record, checks, contractOf, results), checks };
    const flaky = view.cases.filter(({ result }) => result.flaky === true);
    const notPassed = view.cases.filter(({ result }) => result.status === 'fail' || result.status === 'unknown');
    const hasTestedNothing = notPassed.length === 0 && !view.cases.some(({ result }) => result.status === 'pass');
    const doubts: (readonly string[] | undefined)[] = [];
    if (hasTestedNothing) doubts.push(allLeftOut(view));
    // A failed control chat fails no test case. It only keeps others from being sent.
    const hasSkipped = view.cases.some(isSkippedForProvider) || specsUnsentAfterHang(view).length > 0;
    const { causes, explained } = notPassed.length === 0 && !hasSkipped ? NOTHING_FOUND : diagnoseFully(view, now);
    const isFailing = ({ finding }: Cause): boolean =>
      (baseline === undefined ? [finding] : applyBaseline([finding], baseline, now, { view, causes })).some((one) => failsRun(one, failOn));
    const ofCauses = causes.filter(isFailing).map((cause) => testsToProve(cause, view));
    const unexplainedChecks = new Set(notPassed.filter(({ id }) => !explained.has(id)).map(({ test }) => test.check));
    doubts.push(...ofCauses, ...checks.filter(({ id }) => unexplainedChecks.has(id)).map(({ layer }) => TESTS_OF_LAYER[layer]));
    // A proven fault makes other tests flaky too.
    if (flaky.length > 0 && !ofCauses.includes(undefined)) doubts.push(WATCH_TESTS);
    const open = doubts.filter((tests) => tests !== undefined);
    const doubt = { tests: open.flat(), needsControls: needsControls(view, [...notPassed, ...flaky]) };
    return open.length > 0 || doubt.needsControls ? doubt : undefined;
  };
