import { intersection, isEqual, partition } from 'es-toolkit';
import { httpResponseOf } from '../../contracts/http-response.js';
import { casesWithIds, isFailedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { isSkippedForProvider } from '../claims/declared-routes.js';
import { chatsOf, decisiveChat, quotesProvider, reachableProvidersOf } from '../facts/chats.js';
import { cutLinksOf } from '../facts/cut-links.js';
import { levelsOf } from '../facts/factors.js';
import { timedOut } from '../facts/node-states.js';
import { directCallsToProvider, isCompleted } from '../facts/provider-calls.js';
import { isOnUnknownNode } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';
import { evidenceIdsOf, hasSuspect, suspectsOf } from './claim-helpers.js';
import { type Blame, componentsAtFault, failsNoMoreThanOthers, passesDifferingOnlyIn, VERIFIABLE_SUSPECT_KINDS } from './verify-rates.js';

/** Each of these is a sufficient reason to clear the suspects. A `Blame` holds a claim's suspects of one `kind`, and their `failures`. */
const REFUTATIONS = [
  failsNoMoreThanOthers,
  failsMostlyWithoutSuspects,
  failsOnlyOnSomePaths,
  isOtherProviderFailing,
  hasNoFailedChat,
  hasOnlyProviderErrors,
];

/**
 * True if the run clears a node, token, route, provider or balancer that a claim suspects.
 * Each kind of suspect is tested separately, and one cleared kind refutes the claim.
 * @example A claim says that `aisbf-3` cannot reach `beta`, but the same chats fail on all 3 nodes. That clears the node.
 */
export function hasRefutedSuspect(view: RunView, claim: Claim): boolean {
  const suspectedKinds = VERIFIABLE_SUSPECT_KINDS.filter((kind) => hasSuspect(claim, kind));
  return suspectedKinds.some((kind) => {
    const isClearedBy = (caseIds: readonly CaseId[]): boolean => {
      const blame = { view, claim, kind, suspects: suspectsOf(claim, kind), failures: failuresAmong(view, caseIds) };
      return REFUTATIONS.some((refutes) => refutes(blame));
    };
    // A fault may show in the claim's own evidence, or only in all the test cases that it explains. Both sets must clear the suspects.
    return isClearedBy(evidenceIdsOf(claim)) && isClearedBy(claim.explains);
  });
}

/** If no test failed, the inconclusive (`unknown`) ones count, such as the chats with a provider that a node has paused. */
function failuresAmong(view: RunView, caseIds: readonly CaseId[]): readonly JudgedCase[] {
  const cases = casesWithIds(view, caseIds);
  const failed = cases.filter(isFailedCase);
  return failed.length > 0 ? failed : cases.filter(({ result }) => result.status === 'unknown');
}

/**
 * True if most of the failures did not involve any suspect.
 * @example A claim blames a route for a failed query to MySQL, which uses no route.
 */
function failsMostlyWithoutSuspects(blame: Blame): boolean {
  const { view, kind, failures, suspects } = blame;
  if (failures.length === 0) return false;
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
function failingNodesBehindBalancer(view: RunView, { test, result }: JudgedCase): readonly string[] {
  if (test.entry !== 'balancer') return [];
  return result.evidence.flatMap((requestKey) => {
    const observation = view.responses.get(requestKey);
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
function failsOnlyOnSomePaths(blame: Blame): boolean {
  const { view, claim, kind, suspects, failures } = blame;
  const blamesPathAlready = hasSuspect(claim, 'node') || hasSuspect(claim, 'entry');
  if (blamesPathAlready) return false;
  if (!failures.every(isFailedCase) || mayBeIntermittent(blame)) return false;
  const usesSuspect = (judged: JudgedCase): boolean => intersection(levelsOf(judged, kind), suspects).length > 0;
  // If another token, route or provider passes the same test on the failing path, the path alone explains nothing.
  const passesWithoutSuspects = passesDifferingOnlyIn(kind, view, failures).some((judged) => !usesSuspect(judged));
  if (passesWithoutSuspects) return false;

  const doesOutcomeDependOn = (pathKind: 'node' | 'entry'): boolean => {
    const failingPaths = failures.flatMap((failure) => levelsOf(failure, pathKind));
    const passes = passesDifferingOnlyIn(pathKind, view, failures).filter(usesSuspect);
    const passingPaths = passes.flatMap((judged) => levelsOf(judged, pathKind));
    if (failingPaths.length === 0 || passingPaths.length === 0) return false;
    return intersection(failingPaths, passingPaths).length === 0;
  };
  return doesOutcomeDependOn('node') || doesOutcomeDependOn('entry');
}

/**
 * True if the suspects may fail one chat and serve the next, so that a chat which passed proves nothing in their favour.
 * A token does so when its quota runs out (`tier-blocked`). A route or a provider does so because any single call may fail or time out.
 */
function mayBeIntermittent({ view, kind, failures }: Blame): boolean {
  return failures.filter(isFailedCase).some((failure) => {
    const failedChat = decisiveChat(view, failure);
    if (failedChat === undefined) return false;
    const { code, reachedProvider } = failedChat.reading.meaning;
    return kind === 'identity' ? code === 'tier-blocked' : reachedProvider || timedOut(failure);
  });
}

/**
 * True if all calls to the suspected providers completed, and the failing route has another provider whose calls did not.
 * @example A route over `alpha` and `beta` fails, and a claim blames `beta`. Direct chats complete with `beta`, and fail with `alpha`.
 */
function isOtherProviderFailing(blame: Blame): boolean {
  const { view, kind, suspects, failures } = blame;
  if (kind !== 'provider' || mayBeIntermittent(blame)) return false;
  // A failed test that can reach only the suspects leaves no other provider to blame.
  if (failures.some((failure) => isEqual(providersOf(failure), suspects))) return false;
  const failingProviders = new Set(failedChatsOf(view).map(({ request }) => request.factors.provider));
  const isProvenToWork = (provider: string): boolean => directCallsToProvider(view, provider).length > 0 && !failingProviders.has(provider);
  return suspects.every(isProvenToWork) && failures.flatMap(providersOf).some((provider) => failingProviders.has(provider));
}

/** True if the balancer alone is blamed for errors that providers wrote. A claim that also names the node behind it has other evidence. */
function hasOnlyProviderErrors({ view, claim, kind, failures }: Blame): boolean {
  if (kind !== 'entry' || hasSuspect(claim, 'node')) return false;
  return failures.length > 0 && failures.every((failure) => quotesProvider(view, failure));
}

const failedChatsOf = (view: RunView) => chatsOf(view).filter((chat) => !isCompleted(chat));

/**
 * True if the claim explains only skipped tests, and no failed chat or cut link involved its suspects. The runner skips tests to protect a provider
 * after a chat with it has failed, so the real cause has such a chat.
 * @example Tests were skipped after a chat with `alpha` failed, and the claim blames `beta`, with which no chat failed.
 */
function hasNoFailedChat({ view, claim, kind, suspects, failures }: Blame): boolean {
  // A claim that stands alone rests on what nodes report about themselves, and needs no failed request.
  if (failures.length > 0 || claim.standsAlone) return false;
  if (!casesWithIds(view, claim.explains).some(isSkippedForProvider)) return false;
  const failedChats = failedChatsOf(view);
  const usedByCutLinks = cutLinksOf(view).map(({ node, provider }) => (kind === 'provider' ? provider : node));
  const usedByFailedChats = failedChats.flatMap((chat) => (kind === 'provider' ? reachableProvidersOf(chat) : chat.request.factors[kind]));
  return intersection([...usedByFailedChats, ...usedByCutLinks], suspects).length === 0;
}
