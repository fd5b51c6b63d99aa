import { uniq } from 'es-toolkit';
import {
  failsWithSameCode,
  isChat,
  isFailedCase,
  isPassedCase,
  mapByKnownKey,
  probedNodesOf,
  providersOf,
  sameChatOnEachNode,
  servingNodeOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isDirect } from './case-kinds.js';
import { isOnTokenCheckingNode } from './node-of-case.js';
import { brokenNodes } from './node-states.js';
import { areNodeSpecificFailures } from './partial-failures.js';

// Most test cases run once directly on each node, and some also through the balancer. Comparing those results shows whether a failure
// belongs to one node, to the balancer or to the whole cluster.

/** The key is equal for the same test case on any node, and through the balancer. `part` tells the tests of one check apart. */
const keyWithoutNode = ({ test: { check, identity, route, part } }: JudgedCase): string => JSON.stringify([check, identity, route, part]);

const directCasesByKey = memoizePerObject((view: RunView) => mapByKnownKey(view.cases.filter(isDirect), keyWithoutNode));

/**
 * Returns the test cases that test the same thing directly on a node. A direct test case is itself among them.
 *
 * @example
 * For admin's chat over the route `support` through the balancer, it returns admin's chats over `support` on aisbf-1, aisbf-2 and aisbf-3.
 */
export function sameCaseOnEachNode(view: RunView, judged: JudgedCase): readonly JudgedCase[] {
  // Several checks judge the same chat, so chats are matched by route and identity alone.
  if (isChat(judged)) return sameChatOnEachNode(view, judged);
  return directCasesByKey(view).get(keyWithoutNode(judged)) ?? [];
}

export const passesOnSomeNode = (view: RunView, judged: JudgedCase): boolean => sameCaseOnEachNode(view, judged).some(isPassedCase);

export function passesOnEveryNode(view: RunView, judged: JudgedCase): boolean {
  const onNodes = sameCaseOnEachNode(view, judged);
  return onNodes.length > 0 && onNodes.every(isPassedCase);
}

/** True if a test of a token passes on more than half of the nodes. Nodes that are unreachable or accept any token do not count. */
export function passesOnMostNodes(view: RunView, judged: JudgedCase): boolean {
  const countedCases = sameCaseOnEachNode(view, judged).filter((onNode) => isOnTokenCheckingNode(view, onNode));
  return countedCases.filter(isPassedCase).length > countedCases.length / 2;
}

/** True if the test case failed in every attempt. If it was not repeated, it must have failed on every node of a cluster with several. */
export function failsRepeatedly(view: RunView, judged: JudgedCase): boolean {
  const { attempts } = judged;
  if (attempts !== undefined) return attempts.failed === attempts.of;
  return probedNodesOf(view).length > 1 && sameCaseOnEachNode(view, judged).every(isFailedCase);
}

/**
 * True if a test case through the balancer also fails directly, with the same code. If its serving node is known, only that node counts.
 *
 * @example
 * A chat is rejected through the balancer, and directly on aisbf-3. It returns true unless the balancer says that another node served it.
 */
export function failsDirectlyToo(view: RunView, judged: JudgedCase): boolean {
  const servingNode = servingNodeOf(judged);
  const mayHaveServed = (direct: JudgedCase): boolean => servingNode === undefined || servingNode === direct.test.node;
  return sameCaseOnEachNode(view, judged).some((direct) => failsWithSameCode(direct, judged) && mayHaveServed(direct));
}

/** True if the chat passes directly on some node, and fails on none. */
export function chatPassesDirectly(view: RunView, chat: JudgedCase): boolean {
  const onNodes = sameChatOnEachNode(view, chat);
  return onNodes.some(isPassedCase) && !onNodes.some(isFailedCase);
}

/** Like {@link chatPassesDirectly}, but a node may fail the chat with another code. This suffices once the balancer is known to fail. */
export function chatPassesOrFailsDifferentlyOnNodes(view: RunView, chat: JudgedCase): boolean {
  const onNodes = sameChatOnEachNode(view, chat);
  return onNodes.some(isPassedCase) && !onNodes.some((onNode) => failsWithSameCode(onNode, chat));
}

/**
 * True if every working node has one of these failures. A node is working unless it never responds or completes no chat.
 *
 * @example
 * aisbf-2 is down, and the failures are on aisbf-1 and aisbf-3: true. With aisbf-3 down too it is false, because the failures of aisbf-1
 * may be its own. A single working node suffices only if the run probed no other.
 */
export function areOnEveryWorkingNode(view: RunView, failures: readonly JudgedCase[]): boolean {
  const nodes = probedNodesOf(view);
  const workingNodes = nodes.filter((node) => !brokenNodes(view).has(node));
  const hasEnoughWorkingNodes = workingNodes.length >= Math.min(2, nodes.length);
  if (failures.length === 0 || !hasEnoughWorkingNodes) return false;
  const failingNodes = new Set(failures.map(({ test }) => test.node));
  return workingNodes.every((node) => failingNodes.has(node));
}

/** True if the cluster has other nodes, and comparing with them points to the one node that has these failures. */
export const areSpecificToNode = (view: RunView, failures: readonly JudgedCase[]): boolean =>
  probedNodesOf(view).length > 1 && areNodeSpecificFailures(view, failures);

/** True if the test cases reached more than one provider. A route that may choose among several proves nothing, and is ignored. */
export function spanSeveralProviders(cases: readonly JudgedCase[]): boolean {
  const certainProviders = cases.map(providersOf).filter((providers) => providers.length === 1);
  return uniq(certainProviders.flat()).length > 1;
}
