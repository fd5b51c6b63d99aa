import { count, failed, failsWith, hasCode, providersOf, servedNode } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { isThroughBalancer } from '../facts/case-kinds.js';
import {
  balancerReadsExplainedBy,
  failingOn,
  failsLikeDirectChatOn,
  isBlocked,
  isStreamWithin,
  readsFrom,
  throughBalancer,
  withoutPeers,
} from '../facts/consequences.js';
import type { Match } from './definition.js';

/** These functions select the test cases that are only effects of a node's fault. A finding lists them under `explains`, so that they get no finding of their own. */

type Predicate = (testCase: JudgedCase) => boolean;

/** The test cases of the suspects that could not be evaluated because something else failed. */
export const blockedCases = ({ cases }: Match): readonly JudgedCase[] => cases.filter(isBlocked);

/** The test cases that did not pass on the nodes, and the comparisons that lacked these nodes. */
export const failuresOfNodes = ({ view, nodes }: Match): readonly JudgedCase[] => nodes.flatMap((node) => failingOn(view, node));

/** The chats through the balancer that the nodes may have served, and that were blocked or failed in the given way. */
export const balancedChats = ({ view, nodes }: Match, failsAlike: Predicate): readonly JudgedCase[] =>
  nodes.flatMap((node) => throughBalancer(view, node, failsAlike));

/** The chats through the balancer that fail as they do on one of the nodes, or that one of the nodes is known to have failed. */
export const chatsFailingWithNodes = ({ view, nodes }: Match): readonly JudgedCase[] =>
  nodes.flatMap((node) =>
    throughBalancer(
      view,
      node,
      (testCase) => failsLikeDirectChatOn(view, node)(testCase) || (failed(testCase) && testCase.factors.node === node),
    ),
  );

/** The test cases through the balancer that the nodes are known to have served. */
export const servedByNodes = ({ view, nodes }: Match): readonly JudgedCase[] =>
  view.cells.filter((testCase) => isThroughBalancer(testCase) && nodes.includes(servedNode(testCase) ?? ''));

/** The reads through the balancer, if the nodes account for their failures. */
export const balancedReads = ({ view, nodes }: Match): readonly JudgedCase[] => balancerReadsExplainedBy(view, nodes);

/** The cache reads that depended on a write through one of the nodes. */
export const cacheReads = ({ view, nodes }: Match): readonly JudgedCase[] => readsFrom(view, nodes);

/** A call that fails on one node starts a cooldown of that provider on all nodes, so their chats over it have no result. */
export function cooldownsStarted({ view, failures }: Match): readonly JudgedCase[] {
  const providers = failures.filter(({ basis }) => basis?.author === 'provider').flatMap(providersOf);
  const isCooling = (testCase: JudgedCase): boolean =>
    hasCode(testCase, 'in-cooldown') && providersOf(testCase).some((provider) => providers.includes(provider));
  const cooling = view.cells.filter(isCooling).flatMap(providersOf);
  return view.cells.filter((testCase) => isBlocked(testCase) && providersOf(testCase).some((provider) => cooling.includes(provider)));
}

/** Streams that only looked buffered, because the suspects hold every response for longer than a stream lasts. */
export const heldStreams = ({ failures, cases }: Match): readonly JudgedCase[] =>
  cases.filter((testCase) =>
    failures.some((failure) => failure.cell.route === undefined && isStreamWithin(testCase, count(failure, 'ms'))),
  );

/** Returns the test cases that are affected when a node loses some of its requests, whatever the reason. */
export function effectsOfLostRequests(match: Match): readonly JudgedCase[] {
  const lostKeys = new Set(match.failures.flatMap(({ verdict }) => verdict.evidence));
  return [
    ...match.cases.filter((testCase) => failed(testCase) && testCase.verdict.evidence.some((key) => lostKeys.has(key))),
    ...blockedCases(match),
    ...balancedChats(match, failsWith('gateway-error', 'no-answer')),
    ...withoutPeers(match.view),
    ...balancedReads(match),
    ...cacheReads(match),
  ];
}
