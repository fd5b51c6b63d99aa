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

type Predicate = (judged: JudgedCase) => boolean;

export const blockedCases = ({ cases }: Match): readonly JudgedCase[] => cases.filter(isBlockedByOtherFailure);

export const failuresOfNodes = ({ view, nodes }: Match): readonly JudgedCase[] => nodes.flatMap((node) => casesAffectedByNode(view, node));

/** The chats through the balancer that a failing node may have served. A chat must be blocked, or satisfy `failsAlike`. */
export const affectedBalancerChats = ({ view, nodes }: Match, failsAlike: Predicate): readonly JudgedCase[] =>
  nodes.flatMap((node) => balancerChatsExplainedBy(view, node, failsAlike));

/** The chats through the balancer that fail like a direct chat to a failing node, or that failed on such a node. */
export const chatsFailingWithNodes = ({ view, nodes }: Match): readonly JudgedCase[] =>
  nodes.flatMap((node) => {
    const failsLikeDirectChat = (chat: JudgedCase): boolean => failsLikeDirectChatOn(view, node)(chat);
    const failedOnNode = (chat: JudgedCase): boolean => isFailedCase(chat) && chat.factors.node === node;
    return balancerChatsExplainedBy(view, node, (chat) => failsLikeDirectChat(chat) || failedOnNode(chat));
  });

export const casesServedByNodes = ({ view, nodes }: Match): readonly JudgedCase[] =>
  view.cases.filter((judged) => isThroughBalancer(judged) && nodes.includes(servingNodeOf(judged) ?? ''));

export const affectedBalancerReads = ({ view, nodes }: Match): readonly JudgedCase[] => balancerReadsExplainedBy(view, nodes);

export const affectedCacheReads = ({ view, nodes }: Match): readonly JudgedCase[] => cacheReadsDependingOn(view, nodes);

/** When a call to a provider fails on one node, all nodes stop calling that provider for a while. */
export function chatsBlockedByCooldown({ view, failures }: Match): readonly JudgedCase[] {
  const failedProviders = failures.filter(({ basis }) => basis?.author === 'provider').flatMap(providersOf);
  const usesAnyOf = (judged: JudgedCase, providers: readonly string[]): boolean =>
    providersOf(judged).some((provider) => providers.includes(provider));
  const cooldownCases = view.cases.filter((judged) => hasCode(judged, 'in-cooldown') && usesAnyOf(judged, failedProviders));
  const providersInCooldown = cooldownCases.flatMap(providersOf);
  return view.cases.filter((judged) => isBlockedByOtherFailure(judged) && usesAnyOf(judged, providersInCooldown));
}

/** Streams that only looked buffered, because the blamed components delay every response for longer than a stream lasts. */
export function streamsHiddenByDelay({ failures, cases }: Match): readonly JudgedCase[] {
  // A test case without a route calls no provider. Its duration therefore shows the delay of the blamed component alone.
  const delaysMs = failures.filter(({ test }) => test.route === undefined).map((failure) => dataNumber(failure, 'ms'));
  return cases.filter((judged) => delaysMs.some((delayMs) => isStreamHiddenByDelay(judged, delayMs)));
}

export function effectsOfLostRequests(match: Match): readonly JudgedCase[] {
  const lostKeys = new Set(match.failures.flatMap(({ result }) => result.evidence));
  return [
    ...match.cases.filter((judged) => isFailedCase(judged) && judged.result.evidence.some((key) => lostKeys.has(key))),
    ...blockedCases(match),
    // A balancer avoids a node that has lost its requests.
    ...casesServedByNodes(match).filter(failsWith('node-not-reached')),
    ...affectedBalancerChats(match, failsWith('gateway-error', 'no-answer')),
    ...casesWithoutPeerNodes(match.view),
    ...affectedBalancerReads(match),
    ...affectedCacheReads(match),
  ];
}
