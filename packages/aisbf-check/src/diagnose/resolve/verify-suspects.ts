import { intersection, isEqual, partition } from 'es-toolkit';
import { httpResponseOf } from '../../contracts/http-response.js';
import { casesWithIds, isFailedCase, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { isSkippedForProvider } from '../claims/declared-routes.js';
import { chatsOf, decisiveChat, reachableProvidersOf } from '../facts/chats.js';
import { levelsOf } from '../facts/factors.js';
import { timedOut } from '../facts/node-states.js';
import { directCallsToProvider, isCompleted } from '../facts/provider-calls.js';
import { isOnUnknownNode } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';
import { evidenceIdsOf, hasSuspect, suspectsOf } from './claim-helpers.js';
import {
  type Blame,
  comparablePasses,
  componentsAtFault,
  failsNoMoreThanOthers,
  VERIFIED_KINDS,
  type VerifiedKind,
} from './verify-rates.js';

/** Each of these is a sufficient reason to clear the suspects. A `Blame` holds a claim's suspects of one `kind`, and their `failures`. */
const REFUTATIONS = [failsNoMoreThanOthers, failsMostlyWithoutSuspects, failsOnlyOnSomePaths, isOtherProviderFailing, hasNoFailedChat];

/**
 * True if the run clears a node, token, route, provider or balancer that a claim (proposed finding) suspects.
 * Each kind of suspect is tested separately, and one cleared kind refutes the claim.
 * @example A claim says that `aisbf-3` cannot reach `beta`, but the same chats fail on all 3 nodes. That clears the node.
 */
export function hasRefutedSuspect(view: RunView, claim: Claim): boolean {
  const suspectedKinds = VERIFIED_KINDS.filter((kind) => hasSuspect(claim, kind));
  return suspectedKinds.some((kind) => {
    const isClearedBy = (caseIds: readonly CaseId[]): boolean => {
      const blame = { view, claim, kind, suspects: suspectsOf(claim, kind), failures: failuresAmong(view, caseIds) };
      return REFUTATIONS.some((refutes) => refutes(blame));
    };
    // A fault may show in the claim's own evidence, or only in all the test cases that it explains. Both sets must clear the suspects.
    return isClearedBy(evidenceIdsOf(claim)) && isClearedBy(claim.explains);
  });
}

/** If no test failed, the inconclusive (`unknown`) ones count, since a node's refusal has that result. A skipped test never counts. */
function failuresAmong(view: RunView, caseIds: readonly CaseId[]): readonly JudgedCase[] {
  const cases = casesWithIds(view, caseIds);
  const failed = cases.filter(isFailedCase);
  return failed.length > 0 ? failed : cases.filter(({ verdict }) => verdict.status === 'unknown');
}

/**
 * True if most of the failures did not involve any suspect.
 * @example A claim blames a route for a failed query to MySQL, which uses no route.
 */
function failsMostlyWithoutSuspects(blame: Blame): boolean {
  const { view, claim, kind, failures, suspects } = blame;
  // Only a user's own rule makes claims without `wording`. It may know of a dependency that the test cases do not show.
  if (claim.wording === undefined || failures.length === 0) return false;
  const [withSuspects, others] = partition(failures, (failure) => {
    const hiddenNodes = kind === 'node' ? failingNodesBehindBalancer(view, failure) : [];
    return intersection([...componentsAtFault(blame, failure), ...hiddenNodes], suspects).length > 0;
  });
  if (withSuspects.length === 0) return true;
  // A failure on an unknown node behind the balancer may have been on a suspected node, so it is not counted in the suspects' favour.
  const withoutSuspects = kind === 'node' ? others.filter((failure) => !isOnUnknownNode(failure)) : others;
  return withSuspects.length < withoutSuspects.length;
}

/** For a test through the balancer, returns the nodes that sent it a server error, or did not respond to a `GET /` while it waited. */
function failingNodesBehindBalancer(view: RunView, { cell, verdict }: JudgedCase): readonly string[] {
  if (cell.entry !== 'balancer') return [];
  return verdict.evidence.flatMap((requestKey) => {
    const observation = view.seen.get(requestKey);
    const silentNodes = observation?.sideProbe?.silentNodes ?? [];
    const { status = 0, servedBy } = httpResponseOf(observation) ?? {};
    return status >= 500 && servedBy?.node !== undefined ? [...silentNodes, servedBy.node] : silentNodes;
  });
}

/**
 * True if a suspected token, route or provider fails on some paths and passes on the others. A path is a node, or the `entry`: through the
 * balancer or directly. The path is then the better explanation.
 * @example A claim blames the only token, which `aisbf-3` rejects, and which `aisbf-1` and `aisbf-2` accept.
 */
function failsOnlyOnSomePaths({ view, claim, kind, suspects, failures }: Blame): boolean {
  const blamesPathAlready = hasSuspect(claim, 'node') || hasSuspect(claim, 'entry');
  const areFailuresRepeatable = failures.every((failure) => isFailedCase(failure) && !mayFailAtRandom(view, kind, failure));
  if (blamesPathAlready || !areFailuresRepeatable) return false;
  const usesSuspect = (testCase: JudgedCase): boolean => intersection(levelsOf(testCase, kind), suspects).length > 0;
  // If another token, route or provider passes the same test on the failing path, the path alone explains nothing.
  const passesWithoutSuspects = comparablePasses(view, failures, kind).some((testCase) => !usesSuspect(testCase));
  if (passesWithoutSuspects) return false;

  const doesOutcomeDependOn = (pathKind: 'node' | 'entry'): boolean => {
    const failingPaths = failures.flatMap((failure) => levelsOf(failure, pathKind));
    const passes = comparablePasses(view, failures, pathKind).filter(usesSuspect);
    const passingPaths = passes.flatMap((testCase) => levelsOf(testCase, pathKind));
    if (failingPaths.length === 0 || passingPaths.length === 0) return false;
    return intersection(failingPaths, passingPaths).length === 0;
  };
  return doesOutcomeDependOn('node') || doesOutcomeDependOn('entry');
}

/**
 * True if a pass of the same chat elsewhere would not clear the suspect. A token's quota (`tier-blocked`) may run out between two chats.
 * For other suspects, the provider may fail or delay any single call.
 */
function mayFailAtRandom(view: RunView, kind: VerifiedKind, failure: JudgedCase): boolean {
  const chat = decisiveChat(view, failure);
  if (chat === undefined) return false;
  if (kind === 'identity') return chat.reading.meaning.code === 'tier-blocked';
  return timedOut(failure) || chat.reading.meaning.reachedProvider;
}

/**
 * True if all calls to the suspected providers completed, and the failing route has another provider whose calls did not.
 * @example A route over `alpha` and `beta` fails, and a claim blames `beta`. Direct chats complete with `beta`, and fail with `alpha`.
 */
function isOtherProviderFailing({ view, kind, suspects, failures }: Blame): boolean {
  if (kind !== 'provider') return false;
  if (failures.some((failure) => isFailedCase(failure) && mayFailAtRandom(view, kind, failure))) return false;
  const hasFailedCall = (provider: string): boolean =>
    chatsOf(view).some((chat) => chat.request.factors.provider === provider && !isCompleted(chat));
  const isProvenToWork = (provider: string): boolean => directCallsToProvider(view, provider).length > 0 && !hasFailedCall(provider);
  // A failed test that can reach only the suspects leaves no other provider to blame.
  if (failures.some((failure) => isEqual(providersOf(failure), suspects))) return false;
  if (!suspects.every(isProvenToWork)) return false;
  // The suspects have no failed call, so a provider that has one is another.
  return unique(failures.flatMap(providersOf)).some(hasFailedCall);
}

/**
 * True if the claim explains only skipped tests, and no failed chat involved its suspects. The runner skips tests to protect a provider
 * after a chat with it has failed, so the real cause has such a chat.
 * @example Tests were skipped after a chat with `alpha` failed, and the claim blames `beta`, with which no chat failed.
 */
function hasNoFailedChat({ view, claim, kind, suspects, failures }: Blame): boolean {
  // A claim that stands alone rests on what nodes report about themselves, and needs no failed request.
  if (failures.length > 0 || claim.standsAlone) return false;
  if (!casesWithIds(view, claim.explains).some(isSkippedForProvider)) return false;
  const failedChats = chatsOf(view).filter((chat) => !isCompleted(chat));
  const usedByFailedChats = failedChats.flatMap((chat) => (kind === 'provider' ? reachableProvidersOf(chat) : chat.request.factors[kind]));
  return intersection(usedByFailedChats, suspects).length === 0;
}
