import { intersection, partition } from 'es-toolkit';
import {
  dataNumber,
  dataString,
  dataStrings,
  failedWith,
  groupedBy,
  isPassedCase,
  providersOf,
  servingNodeOf,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { isTimeout } from '../../model/lost-connection.js';
import { isOnUnknownNode, nodesOfFailedStep } from '../facts/spec-cases.js';
import { balancerSuspect, nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { attemptsOf, failsSometimes, isConfirmed, mayVary } from './repeat-counts.js';

/** A scope names the components that the failed tests of a spec share and its passed tests lack. */
export interface FailureScope {
  /**
   * Most kinds name what the failures depend on. These two also blame nodes:
   * - `differently`: the spec fails everywhere, but only these nodes reject the request
   * - `may-vary`: the spec fails only on these nodes, but that may be chance
   */
  readonly kind:
    | 'node'
    | 'differently'
    | 'may-vary'
    | 'identity'
    | 'provider'
    | 'provider-error'
    | 'balancer'
    | 'no-response'
    | 'cache'
    | 'balancer-cache';
  readonly suspects: readonly Suspect[];
  /** Other components that separate the failures from the passed tests just as well. */
  readonly rivals?: readonly (readonly Suspect[])[];
}

/** Failures of one spec. Their scope is undefined if no component distinguishes them from the passed tests. */
export interface ScopedFailures {
  readonly failures: readonly JudgedCase[];
  readonly scope: FailureScope | undefined;
}

/**
 * Each failed step involves a pair of nodes: the node where its test began, and the node where the step ran.
 * Returns the node that is in every pair, if exactly one is. For example, the pairs (a, b) and (c, b) point to b.
 */
function nodeInEveryPair(failures: readonly JudgedCase[]): string | undefined {
  const pairs = failures.flatMap((testCase) => nodesOfFailedStep(testCase).map((node) => unique([servingNodeOf(testCase) ?? node, node])));
  const common = pairs.reduce((nodes, pair) => intersection(nodes, pair), pairs[0] ?? []);
  return common.length === 1 ? common[0] : undefined;
}

/** Returns the nodes with which the failures correlate, if the failed step passed on another node. */
function separatingNodes(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly string[] {
  const commonNode = nodeInEveryPair(failures);
  const suspectedNodes = commonNode === undefined ? unique(failures.flatMap(nodesOfFailedStep)) : [commonNode];
  const passingNodes = [
    ...passes.flatMap(({ cell }) => cell.node ?? []),
    ...failures.flatMap((testCase) => dataStrings(testCase, 'passedOn')),
  ];
  const passesElsewhere = passingNodes.some((node) => node !== 'balancer' && !suspectedNodes.includes(node));
  const failsAwayFromStart = failures.some((testCase) => nodesOfFailedStep(testCase).some((node) => node !== servingNodeOf(testCase)));
  // A test may begin on the faulty node and still pass, if the fault shows only in steps that cross to another node.
  const isCrossNodeFault = failsAwayFromStart && commonNode !== undefined;
  if (isCrossNodeFault) return passesElsewhere || passes.length > 0 ? suspectedNodes : [];
  const passesOnSuspects = passingNodes.some((node) => suspectedNodes.includes(node));
  return passesElsewhere && !passesOnSuspects ? suspectedNodes : [];
}

/** Returns the providers that served the failed tests, if only other providers served the passed tests. */
function separatingProviders(tests: readonly JudgedCase[]): readonly string[] {
  const [passes, failures] = partition(attemptsOf(tests), isPassedCase);
  const providerOf = (testCase: JudgedCase): string | undefined => dataString(testCase, 'servedProvider');
  if (passes.length === 0 || [...failures, ...passes].some((testCase) => providerOf(testCase) === undefined)) return [];
  const providers = unique(failures.flatMap((testCase) => providerOf(testCase) ?? []));
  return passes.some((testCase) => providers.includes(providerOf(testCase) ?? '')) ? [] : providers;
}

const isShownToBeChance = (failures: readonly JudgedCase[], tests: readonly JudgedCase[]): boolean =>
  failures.some(failsSometimes) && !isConfirmed(failures, tests);

/** Compares the failed and the passed tests of one identity. */
function scopeAmongTargets(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): FailureScope | undefined {
  const failuresOnKnownNodes = failures.filter((testCase) => !isOnUnknownNode(testCase));
  const isChance = isShownToBeChance(failures, passes);
  const nodes = isChance ? [] : separatingNodes(failuresOnKnownNodes, passes).map(nodeSuspect);
  const providers = separatingProviders([...failures, ...passes]).map(providerSuspect);
  if (providers.length > 0) return { kind: 'provider', suspects: providers, rivals: nodes.length > 0 ? [nodes] : [] };
  if (nodes.length > 0) return { kind: failures.every(mayVary) && !isConfirmed(failures, passes) ? 'may-vary' : 'node', suspects: nodes };
  const isOnlyThroughBalancer =
    failures.every(({ cell }) => cell.entry === 'balancer') && passes.some(({ cell }) => cell.entry === 'direct');
  return isOnlyThroughBalancer && !isChance ? { kind: 'balancer', suspects: [balancerSuspect] } : undefined;
}

const PROVIDER_ERRORS = ['upstream-failed', 'all-providers-failed', 'in-cooldown'] as const;

/** Returns the scope that the errors themselves show: all come from providers, or all are failed connections to nodes. */
function scopeOfErrors(failures: readonly JudgedCase[]): FailureScope | undefined {
  const isProviderError = (testCase: JudgedCase): boolean =>
    failedWith(testCase, ...PROVIDER_ERRORS) || dataString(testCase, 'by') === 'upstream';
  const providers = unique(failures.flatMap(providersOf));
  if (providers.length > 0 && failures.every(isProviderError)) return { kind: 'provider-error', suspects: providers.map(providerSuspect) };
  // A time-out while waiting for a response is no failed connection. The endpoint may just be slower than the spec allows.
  const failedToConnect = (testCase: JudgedCase): boolean => {
    const errorClass = dataString(testCase, 'class') ?? '';
    return failedWith(testCase, 'no-answer') && (errorClass === 'connect-timeout' || !isTimeout(errorClass));
  };
  const nodes = unique(failures.filter(failedToConnect).flatMap(nodesOfFailedStep));
  const allDirectTestsFailedToConnect = failures.every((testCase) => failedToConnect(testCase) || testCase.cell.entry === 'balancer');
  return nodes.length > 0 && allDirectTestsFailedToConnect ? { kind: 'no-response', suspects: nodes.map(nodeSuspect) } : undefined;
}

/** Whether the request succeeded, and only its content or its time missed an expectation. */
const missedOnlyExpectation = (testCase: JudgedCase): boolean =>
  dataNumber(testCase, 'status') < 300 && failedWith(testCase, 'unmet-expectation', 'differs', 'too-slow');

/** Splits the failures in two, if some nodes reject the request and all others only miss an expectation. The rejecting nodes get a scope. */
function splitOffRejectingNodes(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly ScopedFailures[] | undefined {
  const [accepted, rejected] = partition(failures, missedOnlyExpectation);
  // A provider may fail, or go into cooldown, between the calls of two nodes.
  if (accepted.length === 0 || rejected.every((failure) => failedWith(failure, ...PROVIDER_ERRORS))) return undefined;
  const rejectedScope = scopeAmongTargets(rejected, [...passes, ...accepted]);
  const acceptedScope = scopeAmongTargets(accepted, passes);
  if (rejectedScope?.kind !== 'node' || acceptedScope !== undefined) return undefined;
  return [
    { failures: rejected, scope: { ...rejectedScope, kind: 'differently' } },
    { failures: accepted, scope: undefined },
  ];
}

/** Groups the failures of a spec by the component with which they correlate. `tests` has all tests of the spec. */
export function scopesOf(failures: readonly JudgedCase[], tests: readonly JudgedCase[]): readonly ScopedFailures[] {
  const NO_IDENTITY = '';
  const identityOf = ({ cell }: JudgedCase): string => cell.identity ?? NO_IDENTITY;
  const passes = groupedBy(tests.filter(isPassedCase), identityOf);
  return [...groupedBy(failures, identityOf)].flatMap(([identity, identityFailures]) => {
    const split = splitOffRejectingNodes(identityFailures, passes.get(identity) ?? []);
    if (split !== undefined) return split;
    const onlyOtherIdentitiesPass =
      identity !== NO_IDENTITY && !passes.has(identity) && passes.size > 0 && !isShownToBeChance(identityFailures, tests);
    const byIdentity: FailureScope | undefined = onlyOtherIdentitiesPass
      ? { kind: 'identity', suspects: [{ factor: 'identity', level: identity }] }
      : undefined;
    return {
      failures: identityFailures,
      scope: scopeAmongTargets(identityFailures, passes.get(identity) ?? []) ?? scopeOfErrors(identityFailures) ?? byIdentity,
    };
  });
}
