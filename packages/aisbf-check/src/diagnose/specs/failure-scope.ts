import { intersection, partition, uniq } from 'es-toolkit';
import { dataNumber, dataString, failedWith, isPassedCase, mapByKnownKey, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { isTimeout } from '../../model/lost-connection.js';
import { isThroughBalancer } from '../facts/case-kinds.js';
import { hasValidResponses, isOnUnknownNode, nodesOfFailedStep } from '../facts/spec-cases.js';
import { balancerSuspect, nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { nodesToBlame } from './failing-nodes.js';
import { attemptsOf, failsSometimes, isConfirmedByRepeats, mayVary } from './repeat-counts.js';

/**
 * A spec runs once for each identity (token) on each node, and through the balancer.
 * The scope of its failures names the components that the failed tests share and the passed tests lack.
 */
export interface FailureScope {
  /**
   * Most kinds name what the failures depend on. `scopesAcrossSpecs` adds the two kinds of cache. These three also blame nodes:
   * - `differently`: the spec fails everywhere, but only these nodes reject the request
   * - `may-vary`: the spec fails only on these nodes, but that may be chance
   * - `no-response`: the connections to these nodes fail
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

/** True if a failed test passed when the run repeated it, and the repeats show no significant difference from the passed tests. */
const looksRandom = (failures: readonly JudgedCase[], passes: readonly JudgedCase[]): boolean =>
  failures.some(failsSometimes) && !isConfirmedByRepeats(failures, passes);

/**
 * Returns the providers that served the failed attempts (first results and repeats), if only other providers served the passed ones.
 * It returns none if any response does not name its provider, because that response could contradict the others.
 */
function providersThatSeparate(tests: readonly JudgedCase[]): readonly string[] {
  const attempts = attemptsOf(tests);
  const providerOf = (attempt: JudgedCase): string | undefined => dataString(attempt, 'servedProvider');
  if (attempts.some((attempt) => providerOf(attempt) === undefined)) return [];
  const [passes, failures] = partition(attempts, isPassedCase);
  const failing = uniq(failures.flatMap((attempt) => providerOf(attempt) ?? []));
  const passing = passes.flatMap((attempt) => providerOf(attempt) ?? []);
  return passing.length > 0 && intersection(failing, passing).length === 0 ? failing : [];
}

/** With these codes, a node says that providers failed, or that it does not call them for a while because they failed before. */
const PROVIDER_ERRORS = ['upstream-failed', 'all-providers-failed', 'in-cooldown'] as const;

/** True for an error that a node reports about providers, or passes on from them (`by: upstream`). */
const isProviderError = (judged: JudgedCase): boolean => failedWith(judged, ...PROVIDER_ERRORS) || dataString(judged, 'by') === 'upstream';

export const isStraightToNode = ({ test }: JudgedCase): boolean => test.entry === 'direct';

/**
 * Compares the failed and the passed tests of one identity, and blames what separates them: providers, nodes, or else the balancer.
 *
 * @example A spec fails on aisbf-2, where beta replied, and passes on aisbf-1, where alpha did. The suspect is beta, with aisbf-2 as rival.
 */
function scopeByComparison(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): FailureScope | undefined {
  const isRandom = looksRandom(failures, passes);
  const failuresOnKnownNodes = failures.filter((failure) => !isOnUnknownNode(failure));
  const nodes = isRandom ? [] : nodesToBlame(failuresOnKnownNodes, passes).map(nodeSuspect);
  // A rotation chooses a provider for each chat, so even failures that look random can depend on the provider.
  const providers = providersThatSeparate([...failures, ...passes]).map(providerSuspect);
  if (providers.length > 0) return { kind: 'provider', suspects: providers, rivals: nodes.length > 0 ? [nodes] : [] };
  if (isRandom) return undefined;
  if (nodes.length > 0) {
    // A model can reply wrongly or late on a healthy node too (`mayVary`), so only repeats can prove that the node is at fault.
    const isUnproven = failures.every(mayVary) && !isConfirmedByRepeats(failures, passes);
    return { kind: isUnproven ? 'may-vary' : 'node', suspects: nodes };
  }
  // A flaky test of a command fails on any one target.
  if (failures.every(hasValidResponses) && !isConfirmedByRepeats(failures, passes)) return undefined;
  const failsOnlyThroughBalancer = failures.every(isThroughBalancer) && passes.some(isStraightToNode);
  return failsOnlyThroughBalancer && !failures.every(isProviderError) ? { kind: 'balancer', suspects: [balancerSuspect] } : undefined;
}

/** Blames the providers if every failure is an error of theirs. */
function scopeOfProviderErrors(failures: readonly JudgedCase[]): FailureScope | undefined {
  const providers = uniq(failures.flatMap(providersOf));
  if (providers.length === 0 || !failures.every(isProviderError)) return undefined;
  return { kind: 'provider-error', suspects: providers.map(providerSuspect) };
}

/** A time-out while waiting for a response is no failed connection. The endpoint may just be slower than the spec allows. */
function hasConnectionError(judged: JudgedCase): boolean {
  const errorClass = dataString(judged, 'class') ?? '';
  const timedOutAfterConnecting = isTimeout(errorClass) && errorClass !== 'connect-timeout';
  return failedWith(judged, 'no-answer') && !timedOutAfterConnecting;
}

/** Blames the nodes if every failure is a failed connection. A test through the balancer may get any error: the balancer sends its own. */
function scopeOfConnectionErrors(failures: readonly JudgedCase[]): FailureScope | undefined {
  const nodes = uniq(failures.filter(hasConnectionError).flatMap(nodesOfFailedStep));
  const hasNoOtherErrors = failures.every((failure) => hasConnectionError(failure) || isThroughBalancer(failure));
  return nodes.length > 0 && hasNoOtherErrors ? { kind: 'no-response', suspects: nodes.map(nodeSuspect) } : undefined;
}

/** Stands for the identity of a test that sends no token. */
const NO_IDENTITY = '';
const identityOf = ({ test }: JudgedCase): string => test.identity ?? NO_IDENTITY;

/** Blames an identity if the spec passes, but only for other identities. */
function scopeOfIdentity(identity: string, failures: readonly JudgedCase[], allPasses: readonly JudgedCase[]): FailureScope | undefined {
  if (identity === NO_IDENTITY) return undefined;
  const passesOnlyForOthers = allPasses.length > 0 && allPasses.every((pass) => identityOf(pass) !== identity);
  if (!passesOnlyForOthers || looksRandom(failures, allPasses)) return undefined;
  return { kind: 'identity', suspects: [{ factor: 'identity', level: identity }] };
}

/** True if the request succeeded, and only its content or its time missed an expectation. */
const missedOnlyExpectation = (judged: JudgedCase): boolean =>
  dataNumber(judged, 'status') < 300 && failedWith(judged, 'unmet-expectation', 'differs', 'too-slow');

/**
 * Finds a bad node that a wrong spec would hide. It splits the failures in two, if some nodes reject the request and the others only miss
 * an expectation. Returns undefined if they do not split like that.
 *
 * @example A spec gets 200 with unexpected content on aisbf-1 and aisbf-2, and 403 on aisbf-3. Only the 403 gets a scope, which is aisbf-3.
 */
function splitOffRejectingNodes(failures: readonly JudgedCase[], passes: readonly JudgedCase[]): readonly ScopedFailures[] | undefined {
  const [accepted, rejected] = partition(failures, missedOnlyExpectation);
  if (accepted.length === 0 || rejected.length === 0) return undefined;
  // A provider may begin to fail between the calls of two nodes, so its errors show no difference between the nodes.
  if (rejected.every((failure) => failedWith(failure, ...PROVIDER_ERRORS))) return undefined;
  // Compared with a rejection, an accepted request counts as a pass.
  const rejectedScope = scopeByComparison(rejected, [...passes, ...accepted]);
  if (rejectedScope?.kind !== 'node') return undefined;
  // If the missed expectations depend on a component too, the spec itself is not what is wrong.
  if (scopeByComparison(accepted, passes) !== undefined) return undefined;
  return [
    { failures: rejected, scope: { ...rejectedScope, kind: 'differently' } },
    { failures: accepted, scope: undefined },
  ];
}

/**
 * Groups the failures of a spec by the component that they depend on. Each identity is judged separately, because its rights and routes
 * may differ from those of the others. The first scope that fits wins.
 *
 * @param tests all tests of the spec
 * @example A spec fails for admin only on aisbf-2, and for alice on every node. The two scopes are the node aisbf-2 and the identity alice.
 */
export function scopesOf(failures: readonly JudgedCase[], tests: readonly JudgedCase[]): readonly ScopedFailures[] {
  const allPasses = tests.filter(isPassedCase);
  const passesByIdentity = mapByKnownKey(allPasses, identityOf);
  return [...mapByKnownKey(failures, identityOf)].flatMap(([identity, ownFailures]) => {
    const ownPasses = passesByIdentity.get(identity) ?? [];
    const split = splitOffRejectingNodes(ownFailures, ownPasses);
    if (split !== undefined) return split;
    const scope =
      scopeByComparison(ownFailures, ownPasses) ??
      scopeOfProviderErrors(ownFailures) ??
      scopeOfConnectionErrors(ownFailures) ??
      scopeOfIdentity(identity, ownFailures, allPasses);
    return { failures: ownFailures, scope };
  });
}
