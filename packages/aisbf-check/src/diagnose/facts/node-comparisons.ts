import {
  failed,
  failsWithSameCode,
  groupedBy,
  isChat,
  nodesOf,
  passed,
  providersOf,
  sameChatOnEachNode,
  servedNode,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { isDirect } from './case-kinds.js';
import { isOnTokenCheckingNode } from './node-of-case.js';
import { brokenNodes } from './node-states.js';
import { areNodeSpecificFailures } from './partial-failures.js';

/** These predicates compare the results of the same test case across nodes. */

const requestOf = ({ cell: { check, identity, route, part } }: JudgedCase): string => JSON.stringify([check, identity, route, part]);

const directByRequest = oncePer((view: RunView) =>
  groupedBy(view.cells, (testCase) => (isDirect(testCase) ? requestOf(testCase) : undefined)),
);

export const sameCaseOnEachNode = (view: RunView, testCase: JudgedCase): readonly JudgedCase[] =>
  isChat(testCase) ? sameChatOnEachNode(view, testCase) : (directByRequest(view).get(requestOf(testCase)) ?? []);

export const passesOnSomeNode = (view: RunView, testCase: JudgedCase): boolean => sameCaseOnEachNode(view, testCase).some(passed);

export const passesOnEveryNode = (view: RunView, testCase: JudgedCase): boolean =>
  passesOnSomeNode(view, testCase) && sameCaseOnEachNode(view, testCase).every(passed);

/** Only nodes that check tokens have a vote. */
export function passesOnMostNodes(view: RunView, testCase: JudgedCase): boolean {
  const votes = sameCaseOnEachNode(view, testCase).filter((same) => isOnTokenCheckingNode(view, same));
  return 2 * votes.filter(passed).length > votes.length;
}

/** True if the test case failed in every attempt or, if it was not repeated, on every node of a cluster with several. */
export const failsRepeatedly = (view: RunView, testCase: JudgedCase): boolean =>
  testCase.attempts === undefined
    ? nodesOf(view).length > 1 && sameCaseOnEachNode(view, testCase).every(failed)
    : testCase.attempts.failed === testCase.attempts.of;

/** True if the test case fails in the same way directly: on the node that served it, or on any node if that is unknown. */
export const failsDirectlyToo = (view: RunView, testCase: JudgedCase): boolean =>
  sameCaseOnEachNode(view, testCase).some(
    (direct) => failsWithSameCode(direct, testCase) && [undefined, direct.cell.node].includes(servedNode(testCase)),
  );

/** True if the same chat passes on some node, and fails on none. */
export function chatPassesDirectly(view: RunView, chat: JudgedCase): boolean {
  const direct = sameChatOnEachNode(view, chat);
  return direct.some(passed) && !direct.some(failed);
}

/** True if the same chat passes on some node, and fails on none with this code. */
export function chatFailsOtherwiseDirectly(view: RunView, chat: JudgedCase): boolean {
  const direct = sameChatOnEachNode(view, chat);
  return direct.some(passed) && !direct.some((same) => failsWithSameCode(same, chat));
}

/** True if every node that can be judged has one of these failures. One node that is left of several does not count as every node. */
export function areOnEveryWorkingNode(view: RunView, failures: readonly JudgedCase[]): boolean {
  const working = nodesOf(view).filter((node) => !brokenNodes(view).has(node));
  const failing = new Set(failures.map(({ cell }) => cell.node));
  return failures.length > 0 && working.length >= Math.min(2, nodesOf(view).length) && working.every((node) => failing.has(node));
}

/** True if other nodes show that these failures are specific to their node. */
export const areSpecificToNode = (view: RunView, failures: readonly JudgedCase[]): boolean =>
  nodesOf(view).length > 1 && areNodeSpecificFailures(view, failures);

/** Only test cases that are known to have reached exactly one provider count. */
export const spanSeveralProviders = (cases: readonly JudgedCase[]): boolean =>
  unique(cases.map(providersOf).flatMap((providers) => (providers.length === 1 ? providers : []))).length > 1;
