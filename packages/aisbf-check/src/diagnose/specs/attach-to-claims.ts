import { isSubset } from 'es-toolkit';
import { failedOnlyByTiming } from '../../judge/observer/timing-failures.js';
import {
  casesWithIds,
  dataNumber,
  dataString,
  dataStrings,
  hasCode,
  isChat,
  isFailedCase,
  isOfCheck,
  isPassedCase,
  providersOf,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isSkippedForProvider } from '../claims/declared-routes.js';
import { isProviderCode } from '../facts/controls.js';
import { involvesSuspects } from '../facts/factors.js';
import { casesBySpec, hasError, isOnUnknownNode, mayBeCausedByNodes, nodesOfFailedStep, specOfCase } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';
import { claimsForFailedTests } from './spec-claims.js';

/** A wrong clock or certificate does not change any response. Failures of these checks therefore cannot explain a wrong response. */
export const mayChangeResponses = (failures: readonly JudgedCase[]): boolean =>
  failures.some((failure) => !isOfCheck(failure, 'clock-skew', 'tls'));

/** A claim of the built-in rules, with the failures that it rests on. */
interface Cause {
  readonly claim: Claim;
  readonly failures: readonly JudgedCase[];
}

const suspectsOfKind = ({ finding }: Claim, kind: string): readonly string[] =>
  finding.culprits.filter(({ factor }) => factor === kind).map(({ level }) => level);

function calledProviders(testCase: JudgedCase): readonly string[] {
  const served = dataString(testCase, 'servedProvider');
  return served === undefined ? providersOf(testCase) : [served];
}

function callsRoute(view: RunView, testCase: JudgedCase, routes: readonly string[]): boolean {
  const { cluster, contract } = view.ctx;
  const normalizeModel = (model: string): string => JSON.stringify(contract.parseModel(model) ?? model);
  const models = cluster.routes.filter(({ id }) => routes.includes(id)).map(({ model }) => normalizeModel(model));
  return (
    specOfCase(view, testCase)?.steps.some(({ action }) => action.kind === 'chat' && models.includes(normalizeModel(action.model))) === true
  );
}

/** True if the test involves the claim's suspects. A test through the balancer may involve any node, if the serving node is unknown. */
export function involvesClaimSuspects(view: RunView, testCase: JudgedCase, claim: Claim): boolean {
  const nodes = suspectsOfKind(claim, 'node');
  const providers = suspectsOfKind(claim, 'provider');
  const routes = suspectsOfKind(claim, 'route');
  const otherSuspects = claim.finding.culprits.filter(({ factor }) => ['identity', 'entry', 'vantage'].includes(factor));
  return (
    (nodes.length === 0 || mayBeCausedByNodes(testCase, nodes) || isOnUnknownNode(testCase)) &&
    (providers.length === 0 || calledProviders(testCase).some((provider) => providers.includes(provider))) &&
    (routes.length === 0 || callsRoute(view, testCase, routes)) &&
    involvesSuspects(testCase, otherSuspects)
  );
}

const sameFailure = (first: JudgedCase, second: JudgedCase): boolean =>
  isFailedCase(second) && first.verdict.code === second.verdict.code && dataNumber(first, 'line') === dataNumber(second, 'line');

function showsSameError(testCase: JudgedCase, { claim, failures }: Cause): boolean {
  if (!hasError(testCase)) return false;
  if (failedOnlyByTiming(testCase)) return failures.some(failedOnlyByTiming);
  if (suspectsOfKind(claim, 'provider').length > 0) return isProviderCode(testCase.verdict.code) || hasCode(testCase, 'in-cooldown');
  // A balancer responds with an error of its own where its node gives no response.
  if (testCase.basis?.author === 'balancer' && failures.some((failure) => hasCode(failure, 'no-answer'))) return true;
  const providers = providersOf(testCase);
  // A failed chat is comparable only if it shares a provider or the result code with the test.
  const isComparable = (failure: JudgedCase): boolean =>
    !isChat(failure) ||
    providers.some((provider) => providersOf(failure).includes(provider)) ||
    testCase.verdict.code === failure.verdict.code;
  return failures.some(
    (failure) => failure.basis !== undefined && failure.basis.status === testCase.basis?.status && isComparable(failure),
  );
}

/** Whether a step that ran on several nodes failed only on the suspects. */
function stepPassesElsewhere(testCase: JudgedCase, claim: Claim): boolean {
  const suspects = suspectsOfKind(claim, 'node');
  const failsOnlyThere = nodesOfFailedStep(testCase).every((node) => suspects.includes(node));
  return failsOnlyThere && dataStrings(testCase, 'passedOn').some((node) => !suspects.includes(node));
}

/** Returns the tests of a spec that a cause explains: they involve its suspects, and the spec does not fail in the same way without them. */
function explainedBy(view: RunView, cause: Cause, tests: readonly JudgedCase[]): readonly JudgedCase[] {
  const withSuspects = new Set(tests.filter((testCase) => involvesClaimSuspects(view, testCase, cause.claim)));
  const withoutSuspects = tests.filter((testCase) => !withSuspects.has(testCase));
  const passesWithoutSuspects =
    mayChangeResponses(cause.failures) &&
    (withoutSuspects.some(isPassedCase) || tests.some((testCase) => stepPassesElsewhere(testCase, cause.claim)));
  const explained = [...withSuspects].filter(
    (testCase) =>
      isFailedCase(testCase) &&
      !withoutSuspects.some((other) => sameFailure(testCase, other)) &&
      (passesWithoutSuspects || showsSameError(testCase, cause)),
  );
  // A claim about nodes needs at least one explained failure whose node is known.
  const isAboutNodes = suspectsOfKind(cause.claim, 'node').length > 0;
  const explainedOnKnownNodes = explained.filter((testCase) => !isOnUnknownNode(testCase));
  return isAboutNodes && explainedOnKnownNodes.length === 0 ? [] : explained;
}

/** True if the spec has the severity `error`, and all of its providers have failed. */
const isCertainError = (view: RunView, testCase: JudgedCase, failedProviders: readonly string[]): boolean =>
  specOfCase(view, testCase)?.severity === 'error' && providersOf(testCase).every((provider) => failedProviders.includes(provider));

const skippedSpecs = memoizePerObject((view: RunView) => [...casesBySpec(view).values()].flat().filter(isSkippedForProvider));

/** Adds the specs that were skipped because of the claim's providers. A warning becomes an error if such a spec cannot succeed. */
function withSkippedSpecs(view: RunView, claim: Claim): Claim {
  const providers = suspectsOfKind(claim, 'provider');
  const skipped = providers.length === 0 ? [] : skippedSpecs(view).filter((testCase) => involvesClaimSuspects(view, testCase, claim));
  const isError = claim.finding.severity === 'warning' && skipped.some((testCase) => isCertainError(view, testCase, providers));
  return {
    ...claim,
    finding: isError ? { ...claim.finding, severity: 'error' } : claim.finding,
    explains: unique([...claim.explains, ...skipped.map(({ id }) => id)]),
  };
}

const restsOnSpecs = (view: RunView, { failures }: Cause): boolean =>
  failures.length > 0 && failures.every((failure) => specOfCase(view, failure) !== undefined);

/** Adds to each claim the spec tests that it explains. A claim that is only a warning gets no failed tests, because it fails no run. */
export function attachSpecsToClaims(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (casesBySpec(view).size === 0) return claims;
  const failingSpecs = [...casesBySpec(view).values()].filter((tests) => tests.some(isFailedCase));
  const testsOf = memoizePerObject((cause: Cause) =>
    cause.claim.finding.severity === 'warning' ? [] : failingSpecs.flatMap((tests) => explainedBy(view, cause, tests)),
  );
  const proposed = claims.map((claim) => ({ claim, failures: casesWithIds(view, claim.explains).filter(isFailedCase) }));
  // The specs that fail on a node with a known fault go under that fault.
  const sickNodes = proposed.filter((cause) => suspectsOfKind(cause.claim, 'node').length > 0 && !restsOnSpecs(view, cause));
  const causes = proposed.filter(
    (cause) => !restsOnSpecs(view, cause) || !sickNodes.some((sick) => isSubset(testsOf(sick), cause.failures)),
  );
  const alreadyExplained = new Set(causes.flatMap(({ failures }) => failures));
  return causes.map((cause) => {
    const { claim, failures } = cause;
    const added = testsOf(cause).filter((testCase) => !alreadyExplained.has(testCase));
    for (const testCase of added) alreadyExplained.add(testCase);
    const allFailures = new Set([...failures, ...added]);
    return withSkippedSpecs(view, {
      ...claim,
      ...(added.length > 0 && { explains: [...claim.explains, ...added.map(({ id }) => id)], restsOn: claim.restsOn ?? claim.explains }),
      // A cause that only specs show takes the place of their own claims, which waivers and baselines may name.
      ...(restsOnSpecs(view, cause) && { replaced: claimsForFailedTests(view, (test) => allFailures.has(test)) }),
    });
  });
}
