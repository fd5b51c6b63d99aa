import { dataNumber, failsWith, hasCode, isFailedCase, providersOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { isThroughBalancer } from '../facts/case-kinds.js';
import {
  balancerChatsExplainedBy,
  balancerReadsExplainedBy,
  cacheReadsDependingOn,
  casesAffectedByNode,
  casesWithoutPeerNodes,
  failsLikeDirectChatOn,
  isBlockedByOtherFailure,
  isStreamHiddenByDelay,
} from '../facts/consequences.js';
import type { Match } from './definition.js';

// These functions select the test cases that are only effects of a fault, so that those test cases get no finding of their own.
// Each takes a `Match`: the `failures` behind a finding, the `nodes` that have them, and all test cases (`cases`) of the blamed components.
// `view.cells` holds all test cases of the run. A test case is "blocked" if another failure kept it from being evaluated.

type Predicate = (testCase: JudgedCase) => boolean;

/** The blocked test cases of the blamed components. */
export const blockedCases = ({ cases }: Match): readonly JudgedCase[] => cases.filter(isBlockedByOtherFailure);

/** The test cases that did not pass on the nodes, and the comparisons that lacked these nodes. */
export const failuresOfNodes = ({ view, nodes }: Match): readonly JudgedCase[] => nodes.flatMap((node) => casesAffectedByNode(view, node));

/** The chats through the balancer that the nodes may have served, and that were blocked or failed in the given way. */
export const affectedBalancerChats = ({ view, nodes }: Match, failsAlike: Predicate): readonly JudgedCase[] =>
  nodes.flatMap((node) => balancerChatsExplainedBy(view, node, failsAlike));

/** The chats through the balancer that fail like a direct chat to one of the nodes, or that failed and were served by one of the nodes. */
export const chatsFailingWithNodes = ({ view, nodes }: Match): readonly JudgedCase[] =>
  nodes.flatMap((node) => {
    const failsLikeDirectChat = (chat: JudgedCase): boolean => failsLikeDirectChatOn(view, node)(chat);
    const failedOnNode = (chat: JudgedCase): boolean => isFailedCase(chat) && chat.factors.node === node;
    return balancerChatsExplainedBy(view, node, (chat) => failsLikeDirectChat(chat) || failedOnNode(chat));
  });

/** The test cases through the balancer that the nodes are known to have served. */
export const casesServedByNodes = ({ view, nodes }: Match): readonly JudgedCase[] =>
  view.cells.filter((testCase) => isThroughBalancer(testCase) && nodes.includes(servingNodeOf(testCase) ?? ''));

/** The reads through the balancer, if the nodes account for their failures. */
export const affectedBalancerReads = ({ view, nodes }: Match): readonly JudgedCase[] => balancerReadsExplainedBy(view, nodes);

/** The cache reads that depended on a write through one of the nodes. */
export const affectedCacheReads = ({ view, nodes }: Match): readonly JudgedCase[] => cacheReadsDependingOn(view, nodes);

/** The chats that were blocked by a cooldown. When a call to a provider fails on one node, all nodes stop calling that provider for a while. */
export function chatsBlockedByCooldown({ view, failures }: Match): readonly JudgedCase[] {
  // `basis.author` is the component that produced the failing response.
  const failedProviders = failures.filter(({ basis }) => basis?.author === 'provider').flatMap(providersOf);
  const usesAnyOf = (testCase: JudgedCase, providers: readonly string[]): boolean =>
    providersOf(testCase).some((provider) => providers.includes(provider));
  const cooldownCases = view.cells.filter((testCase) => hasCode(testCase, 'in-cooldown') && usesAnyOf(testCase, failedProviders));
  const providersInCooldown = cooldownCases.flatMap(providersOf);
  return view.cells.filter((testCase) => isBlockedByOtherFailure(testCase) && usesAnyOf(testCase, providersInCooldown));
}

/** Streams that only looked buffered, because the blamed components delay every response for longer than a stream lasts. */
export function streamsHiddenByDelay({ failures, cases }: Match): readonly JudgedCase[] {
  // A test case without a route calls no provider, so its delay is that of the component alone.
  const delaysMs = failures.filter(({ cell }) => cell.route === undefined).map((failure) => dataNumber(failure, 'ms'));
  return cases.filter((testCase) => delaysMs.some((delayMs) => isStreamHiddenByDelay(testCase, delayMs)));
}

/** Returns the test cases that are affected when a node loses some of its requests, whatever the reason. */
export function effectsOfLostRequests(match: Match): readonly JudgedCase[] {
  // `verdict.evidence` lists the keys of the requests behind a result. Several test cases can share a request.
  const lostKeys = new Set(match.failures.flatMap(({ verdict }) => verdict.evidence));
  return [
    ...match.cases.filter((testCase) => isFailedCase(testCase) && testCase.verdict.evidence.some((key) => lostKeys.has(key))),
    ...blockedCases(match),
    ...affectedBalancerChats(match, failsWith('gateway-error', 'no-answer')),
    // The comparisons for which no other node was left.
    ...casesWithoutPeerNodes(match.view),
    ...affectedBalancerReads(match),
    ...affectedCacheReads(match),
  ];
}
