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
import { balancerSuspect, nodeSuspect } from '../facts/suspects.js';
import { isOnUnknownNode, nodesOfFailedStep } from './spec-cases.js';

// A spec is a test that the user wrote. It consists of steps, and runs once for each identity and target. This file finds out which
// component the failures of a spec depend on. `testCase.cell` holds the identity and target of a test; `entry` is `direct` or `balancer`.

/** A scope names the components that the failed tests of a spec share and its passed tests lack. */
export interface FailureScope {
  /** `differently` means that the spec fails everywhere, but in a worse way on these nodes. `may-vary` means that the failures may be chance. */
  readonly kind: 'node' | 'differently' | 'may-vary' | 'identity' | 'provider' | 'provider-error' | 'balancer' | 'no-response';
  readonly suspects: readonly Suspect[];
  /** Other components that separate the failures from the passed tests just as well. */
  readonly rivals?: readonly (readonly Suspect[])[];
}

/** Failures of one spec. Their scope is undefined if nothing separates them from a passed test. */
export interface ScopedFailures {
  readonly failures: readonly JudgedCase[];
  readonly scope: FailureScope | undefined;
}

const providerSuspect = (level: string): Suspect => ({ factor: 'provider', level });

/**
 * Each failed step involves a pair of nodes: the node where its test began, and the node where the step ran. Returns the one node that is
 * in every pair, if there is one. Either that node does not see the changes of the others, or the others do not see its changes.
 */
function nodeInEveryPair(failures: readonly JudgedCase[]): string | undefined {
  const pairs = failures.flatMap((testCase) => nodesOfFailedStep(testCase).map((node) => unique([servingNodeOf(testCase) ?? node, node])));
  const common = pairs.reduce((nodes, pair) => intersection(nodes, pair), pairs[0] ?? []);
  return common.length === 1 ? common[0] : undefined;
}

/** Returns the nodes with which the failures correlate, if the failed step passed on another node. */
function separatingNodes(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly string[] {
  const common = nodeInEveryPair(failures);
  const nodes = common === undefined ? unique(failures.flatMap(nodesOfFailedStep)) : [common];
  const passing = [...passes.flatMap(({ cell }) => cell.node ?? []), ...failures.flatMap((testCase) => dataStrings(testCase, 'passedOn'))];
  const passesElsewhere = passing.some((node) => node !== 'balancer' && !nodes.includes(node));
  const failsAwayFromStart = failures.some((testCase) => nodesOfFailedStep(testCase).some((node) => node !== servingNodeOf(testCase)));
  // If steps cross nodes and one node is in every failing pair, a test that begins on that faulty node may well pass.
  const isCrossNodeFault = failsAwayFromStart && common !== undefined;
  if (isCrossNodeFault) return passesElsewhere || passes.length > 0 ? nodes : [];
  const passesOnSuspects = passing.some((node) => nodes.includes(node));
  return passesElsewhere && !passesOnSuspects ? nodes : [];
}

/** Returns the providers that served the failures, if others served all passed tests. */
function separatingProviders(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly string[] {
  const providerOf = (testCase: JudgedCase): string | undefined => dataString(testCase, 'servedProvider');
  if (passes.length === 0 || [...failures, ...passes].some((testCase) => providerOf(testCase) === undefined)) return [];
  const providers = unique(failures.flatMap((testCase) => providerOf(testCase) ?? []));
  return passes.some((testCase) => providers.includes(providerOf(testCase) ?? '')) ? [] : providers;
}

/** A model may answer differently each time, and one request may be late by chance. Neither shows a fault of the infrastructure. */
const mayVary = (testCase: JudgedCase): boolean => dataString(testCase, 'meaning') === 'completed' || failedWith(testCase, 'too-slow');

/** Compares the failed and the passed tests of one identity. */
function scopeAmongTargets(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): FailureScope | undefined {
  const failuresOnKnownNodes = failures.filter((testCase) => !isOnUnknownNode(testCase));
  const nodes = separatingNodes(failuresOnKnownNodes, passes).map(nodeSuspect);
  const providers = separatingProviders(failures, passes).map(providerSuspect);
  if (providers.length > 0) return { kind: 'provider', suspects: providers, rivals: nodes.length > 0 ? [nodes] : [] };
  if (nodes.length > 0) return { kind: failures.every(mayVary) ? 'may-vary' : 'node', suspects: nodes };
  const isOnlyThroughBalancer =
    failures.every(({ cell }) => cell.entry === 'balancer') && passes.some(({ cell }) => cell.entry === 'direct');
  return isOnlyThroughBalancer ? { kind: 'balancer', suspects: [balancerSuspect] } : undefined;
}

const PROVIDER_ERRORS = ['upstream-failed', 'all-providers-failed', 'in-cooldown'] as const;

/** Returns the scope that the errors themselves show: all come from providers, or all are failed connections to nodes. */
function scopeOfErrors(failures: readonly JudgedCase[]): FailureScope | undefined {
  const isProviderError = (testCase: JudgedCase): boolean =>
    failedWith(testCase, ...PROVIDER_ERRORS) || dataString(testCase, 'by') === 'upstream';
  const providers = unique(failures.flatMap(providersOf));
  if (providers.length > 0 && failures.every(isProviderError)) return { kind: 'provider-error', suspects: providers.map(providerSuspect) };
  // A time-out may only show that the endpoint is slower than the spec allows.
  const isCutOff = (testCase: JudgedCase): boolean => {
    const errorClass = dataString(testCase, 'class') ?? '';
    return failedWith(testCase, 'no-answer') && (errorClass === 'connect-timeout' || !isTimeout(errorClass));
  };
  const nodes = unique(failures.filter(isCutOff).flatMap(nodesOfFailedStep));
  const isAllCutOff = failures.every((testCase) => isCutOff(testCase) || testCase.cell.entry === 'balancer');
  return nodes.length > 0 && isAllCutOff ? { kind: 'no-response', suspects: nodes.map(nodeSuspect) } : undefined;
}

/** Whether the request succeeded, and only its content or its time missed an expectation. */
const gotResponse = (testCase: JudgedCase): boolean =>
  dataNumber(testCase, 'status') < 300 && failedWith(testCase, 'unmet-expectation', 'differs', 'too-slow');

/** Separates wrong content from rejected requests, if a spec fails everywhere and only some nodes reject it. Those nodes have their own problem. */
function splitOffRejectingNodes(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly ScopedFailures[] | undefined {
  const [answered, rejected] = partition(failures, gotResponse);
  if (answered.length === 0 || rejected.length === 0) return undefined;
  const scope = scopeAmongTargets(rejected, [...passes, ...answered]);
  const answeredScope = scopeAmongTargets(answered, passes);
  if (scope?.kind !== 'node' || answeredScope !== undefined) return undefined;
  return [
    { failures: rejected, scope: { ...scope, kind: 'differently' } },
    { failures: answered, scope: undefined },
  ];
}

/**
 * Groups the failures of a user's spec by the component with which they correlate: a node, a provider, an identity or the balancer.
 * @param tests all tests of the spec
 */
export function scopesOf(failures: readonly JudgedCase[], tests: readonly JudgedCase[]): readonly ScopedFailures[] {
  const NO_IDENTITY = '';
  const identityOf = ({ cell }: JudgedCase): string => cell.identity ?? NO_IDENTITY;
  const passes = groupedBy(tests.filter(isPassedCase), identityOf);
  return [...groupedBy(failures, identityOf)].flatMap(([identity, identityFailures]) => {
    const split = splitOffRejectingNodes(identityFailures, passes.get(identity) ?? []);
    if (split !== undefined) return split;
    const onlyOtherIdentitiesPass = identity !== NO_IDENTITY && !passes.has(identity) && passes.size > 0;
    const byIdentity: FailureScope | undefined = onlyOtherIdentitiesPass
      ? { kind: 'identity', suspects: [{ factor: 'identity', level: identity }] }
      : undefined;
    return {
      failures: identityFailures,
      scope: scopeAmongTargets(identityFailures, passes.get(identity) ?? []) ?? scopeOfErrors(identityFailures) ?? byIdentity,
    };
  });
}
