import { intersection } from 'es-toolkit';
import type { Exchange } from '../../../contracts/exchange.js';
import { wasGivenUp } from '../../../contracts/given-up.js';
import { casesWithIds, failedWith, plural, probedNodesOf, providersOf, unique } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { makeClaim } from '../../claims/make-claim.js';
import { chatsOf, decisiveChat, nodeOfChat, reachableProvidersOf } from '../../facts/chats.js';
import { sentExchanges } from '../../facts/exchanges.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { timedOut, unreachableNodes } from '../../facts/node-states.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { isSlowOrTimedOut } from '../../facts/store-effects.js';
import { nodeSuspect, providerSuspect, wholeClusterSuspect } from '../../facts/suspects.js';
import { isAttributed } from '../../locate/cases/attributed-claim.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { absorbing, failuresOf, type PassFunction, replacing, suspectsOf, withFacts } from '../claim-helpers.js';

// A request that times out does not say where it waited, so any component on its way may seem to fail.

/** A node may be silent for this many calls of a model. A balancer that gives up sooner has too short a time-out. */
const MAX_CALLS_IN_QUEUE = 2;

/** A gateway returns 502 for a node that is down too, so that status proves no time-out. */
const timeoutsIn = (view: RunView): readonly Exchange[] =>
  sentExchanges(view).filter(({ request, http }) => {
    const outcome = view.seen.get(request.key)?.outcome;
    return outcome !== undefined && wasGivenUp(request, outcome) && http?.status !== 502;
  });

const suspectsOnly = (claim: Claim, kind: 'node' | 'provider' | 'spec'): boolean =>
  claim.finding.culprits.length > 0 && suspectsOf(claim, kind).length === claim.finding.culprits.length;

const under = (claims: readonly Claim[], cause: Claim, effects: readonly Claim[], ...facts: readonly string[]): readonly Claim[] =>
  replacing(claims, [cause, ...effects], withFacts(absorbing(cause, effects), ...facts));

function suspectsStallingStore(view: RunView, claim: Claim): boolean {
  if (failuresOf(view, claim).some((failure) => failedWith(failure, 'slow'))) return true;
  const kinds = suspectsOf(claim, 'store').map((store) => (store === 'mysql' ? 'sql' : store));
  return [...view.seen.all()].some(
    ({ question, outcome }) => kinds.includes(question.kind) && outcome.kind === 'unanswered' && outcome.class === 'store-timeout',
  );
}

/** True if every node has responded to something, and has let something time out or exceed its latency limit. */
function areAllNodesDelayed(view: RunView): boolean {
  const slowCases = view.cells.filter((testCase) => failedWith(testCase, 'too-slow'));
  const nodes = new Set([...timeoutsIn(view).map(({ request }) => request.factors.node), ...slowCases.map(({ cell }) => cell.node)]);
  return probedNodesOf(view).every((node) => nodes.has(node) && !unreachableNodes(view).has(node));
}

const stallingStoreIn = (view: RunView, claims: readonly Claim[]): Claim | undefined =>
  claims.find((claim) => suspectsOf(claim, 'store').length > 0 && !isAttributed(claim) && suspectsStallingStore(view, claim));

/** A claim against a provider may rest on control chats alone, which are no test cases. */
const failedChatsOfSuspects = (view: RunView, claim: Claim): readonly Exchange[] =>
  chatsOf(view).filter((chat) => suspectsOf(claim, 'provider').includes(chat.request.factors.provider ?? '') && !isCompleted(chat));

/** While a store hangs or is slow, and requests are delayed on every node, delays are no evidence against anything else behind the balancer. */
function withStoreAsCause(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const candidates = claims.filter((claim) => suspectsOf(claim, 'entry').length === 0);
  const store = stallingStoreIn(view, candidates);
  if (store === undefined || !areAllNodesDelayed(view)) return claims;
  const lostKeys = new Set(timeoutsIn(view).map(({ request }) => request.key));
  const isDelayed = (failure: JudgedCase): boolean =>
    isSlowOrTimedOut(failure) || failure.verdict.evidence.some((key) => lostKeys.has(key));
  const effects = candidates.filter((claim) => {
    const isOtherStore = !isAttributed(claim) && suspectsOf(claim, 'store').length > 0;
    if (isOtherStore) return false;
    const failures = failuresOf(view, claim);
    if (failures.length > 0) return failures.every(isDelayed);
    const controls = failedChatsOfSuspects(view, claim);
    return controls.length > 0 && controls.every(({ request }) => lostKeys.has(request.key));
  });
  return effects.length === 0 ? claims : under(claims, store, effects, 'requests to every node were slow or timed out too');
}

const stoodStillFor = (view: RunView, claim: Claim, failures: readonly JudgedCase[]): boolean =>
  suspectsOnly(claim, 'node') &&
  failuresOf(view, claim).some((failure) => timedOut(failure) || failedWith(failure, 'pauses')) &&
  failures.every(({ cell }) => cell.node === undefined || suspectsOf(claim, 'node').includes(cell.node));

/** Time-outs name a node only if an equal request passed on another. Else they go under what the nodes wait for. */
function withCauseOfTimeouts(view: RunView, claims: readonly Claim[], claim: Claim): readonly Claim[] {
  const nodes = suspectsOf(claim, 'node');
  const failures = failuresOf(view, claim);
  const isConfined = suspectsOnly(claim, 'node') && nodes.length < probedNodesOf(view).length;
  if (!(isConfined || suspectsOnly(claim, 'spec')) || failures.length === 0 || !failures.every(timedOut)) return claims;
  const others = claims.filter((other) => other !== claim);
  if (!isConfined) {
    const node = others.find((other) => stoodStillFor(view, other, failures));
    return node === undefined ? claims : under(claims, node, [claim]);
  }
  if (failures.some((failure) => passesOnSomeNode(view, failure))) return claims;
  const providers = unique(failures.flatMap(providersOf));
  const cause = stallingStoreIn(view, others) ?? others.find((other) => intersection(suspectsOf(other, 'provider'), providers).length > 0);
  const fact = `nodes could not be compared: requests to ${joinAllNames(nodes)} timed out, and no identical request passed on another node`;
  if (cause !== undefined) return under(claims, cause, [claim], fact);
  const rivals = providers.length === 0 ? [[wholeClusterSuspect]] : providers.map((provider) => [providerSuspect(provider)]);
  return replacing(claims, [claim], withFacts({ ...claim, finding: { ...claim.finding, attribution: 'ambiguous', rivals } }, fact));
}

/** Returns the nodes that were silent beside every lost request which had a side probe. */
function nodesSilentBeside(view: RunView, lost: readonly Exchange[]): readonly string[] {
  const lists = lost.map(({ request }) => view.seen.get(request.key)?.sideProbe?.silentNodes).filter((nodes) => nodes !== undefined);
  return lists.reduce((common, nodes) => intersection(common, nodes), lists[0] ?? []);
}

function claimAgainstNodes(view: RunView, nodes: readonly string[], effects: readonly Claim[], lost: readonly Exchange[]): Claim {
  // A node is also silent while it waits for the provider of a plain chat.
  const mayWaitForProvider = lost.every(({ request: { chat } }) => chat !== undefined && chat.stream !== true);
  const rivals = mayWaitForProvider ? unique(lost.flatMap(reachableProvidersOf)).map((provider) => [providerSuspect(provider)]) : [];
  return makeClaim('controls', {
    finding: { id: 'node-drops-connections', variant: 'hangs' },
    suspects: nodes.map(nodeSuspect),
    facts: [],
    explains: effects.flatMap(({ explains }) => casesWithIds(view, explains)),
    comparedWith: 'same-checks',
    ...(rivals.length > 0 && { attribution: 'ambiguous', rivals }),
  });
}

const timesOutOnlyThroughBalancer = (view: RunView, claim: Claim): boolean =>
  suspectsOnly(claim, 'spec') && failuresOf(view, claim).every((failure) => timedOut(failure) && failure.cell.entry === 'balancer');

/** Time-outs name the balancer only if the nodes responded meanwhile. Else the nodes that were silent take its place. */
function withControlsForBalancer(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const againstBalancer = claims.filter(
    (claim) => suspectsOf(claim, 'entry').includes('balancer') || timesOutOnlyThroughBalancer(view, claim),
  );
  if (againstBalancer.length === 0) return claims;
  const throughBalancer = sentExchanges(view).filter(({ request }) => request.to.kind === 'balancer');
  const lost = timeoutsIn(view).filter(({ request }) => request.to.kind === 'balancer');
  const longestChatMs = Math.max(0, ...chatsOf(view).flatMap((chat) => (isCompleted(chat) && nodeOfChat(chat) ? chat.tookMs : [])));
  const givesUpEarly = lost.every(({ http, tookMs }) => http !== undefined && tookMs <= MAX_CALLS_IN_QUEUE * longestChatMs);
  if (lost.length === throughBalancer.length || givesUpEarly) return claims;
  const silent = nodesSilentBeside(view, lost);
  const lostKeys = new Set(lost.map(({ request }) => request.key));
  const effects = againstBalancer.filter(({ explains }) =>
    casesWithIds(view, explains).some(({ verdict }) => verdict.evidence.some((key) => lostKeys.has(key))),
  );
  if (silent.length === 0 || silent.length === probedNodesOf(view).length || effects.length === 0) return claims;
  const isAgainstSilent = (claim: Claim): boolean =>
    suspectsOnly(claim, 'node') && suspectsOf(claim, 'node').every((node) => silent.includes(node));
  const fact = `${plural(lost.length, 'request')} through the balancer timed out; meanwhile ${joinAllNames(silent)} did not respond to GET /, and the other nodes did`;
  return under(claims, claims.find(isAgainstSilent) ?? claimAgainstNodes(view, silent, effects, lost), effects, fact);
}

/** True if the chat timed out on a node that had responded to nothing since it lost a chat with one of these providers. */
function waitedBehind(view: RunView, chat: Exchange | undefined, providers: readonly string[]): boolean {
  if (chat === undefined || nodeOfChat(chat) === undefined || intersection(reachableProvidersOf(chat), providers).length > 0) return false;
  const onNode = sentExchanges(view).filter((other) => nodeOfChat(other) === nodeOfChat(chat));
  const lost = intersection(onNode, timeoutsIn(view));
  const blocksChat = (earlier: Exchange): boolean =>
    earlier.toMs <= chat.fromMs &&
    providers.includes(earlier.request.factors.provider ?? '') &&
    !onNode.some(({ http, toMs }) => http !== undefined && toMs > earlier.toMs && toMs < chat.toMs);
  return lost.includes(chat) && lost.some(blocksChat);
}

/** A node goes on waiting for a provider after its client has given up. The chats behind that one say nothing about their own provider. */
function withBlockingProviderAsCause(view: RunView, claims: readonly Claim[], claim: Claim): readonly Claim[] {
  if (!suspectsOnly(claim, 'provider') && !suspectsOnly(claim, 'spec')) return claims;
  const chats = [...failuresOf(view, claim).map((failure) => decisiveChat(view, failure)), ...failedChatsOfSuspects(view, claim)];
  if (chats.length === 0 || chats.some((chat) => chat?.lost === undefined)) return claims;
  const cause = claims.find((other) => other !== claim && chats.every((chat) => waitedBehind(view, chat, suspectsOf(other, 'provider'))));
  return cause === undefined
    ? claims
    : under(claims, cause, [claim], 'other chats timed out on a node that had not responded since one of these calls');
}

/** "Only" needs a control, also where requests time out. */
export const requireControlsForTimeouts: PassFunction = (view, proposed) => {
  const claims = withStoreAsCause(view, withControlsForBalancer(view, proposed));
  // A claim that has absorbed another is a cause, and is no longer in the list as it was.
  return [withCauseOfTimeouts, withBlockingProviderAsCause].reduce(
    (before, correct) => before.reduce((all, claim) => (all.includes(claim) ? correct(view, all, claim) : all), before),
    claims,
  );
};
