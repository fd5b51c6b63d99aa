import {
  failsWithSameCode,
  groupedBy,
  isChat,
  isFailedCase,
  isPassedCase,
  probedNodesOf,
  providersOf,
  sameChatOnEachNode,
  servingNodeOf,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isDirect } from './case-kinds.js';
import { isOnTokenCheckingNode } from './node-of-case.js';
import { brokenNodes } from './node-states.js';
import { areNodeSpecificFailures } from './partial-failures.js';

const requestKeyOf = ({ cell: { check, identity, route, part } }: JudgedCase): string => JSON.stringify([check, identity, route, part]);

const directByRequest = memoizePerObject((view: RunView) =>
  groupedBy(view.cells, (testCase) => (isDirect(testCase) ? requestKeyOf(testCase) : undefined)),
);

export const sameCaseOnEachNode = (view: RunView, testCase: JudgedCase): readonly JudgedCase[] =>
  isChat(testCase) ? sameChatOnEachNode(view, testCase) : (directByRequest(view).get(requestKeyOf(testCase)) ?? []);

export const passesOnSomeNode = (view: RunView, testCase: JudgedCase): boolean => sameCaseOnEachNode(view, testCase).some(isPassedCase);

export const passesOnEveryNode = (view: RunView, testCase: JudgedCase): boolean =>
  passesOnSomeNode(view, testCase) && sameCaseOnEachNode(view, testCase).every(isPassedCase);

export function passesOnMostNodes(view: RunView, testCase: JudgedCase): boolean {
  const countedCases = sameCaseOnEachNode(view, testCase).filter((same) => isOnTokenCheckingNode(view, same));
  return 2 * countedCases.filter(isPassedCase).length > countedCases.length;
}

/** True if the test case failed in every attempt. If it was not repeated, it must have failed on every node, and on at least 2. */
export const failsRepeatedly = (view: RunView, testCase: JudgedCase): boolean =>
  testCase.attempts === undefined
    ? probedNodesOf(view).length > 1 && sameCaseOnEachNode(view, testCase).every(isFailedCase)
    : testCase.attempts.failed === testCase.attempts.of;

/** True if a test case through the balancer also fails directly, with the same code. If its serving node is known, only that node counts. */
export function failsDirectlyToo(view: RunView, testCase: JudgedCase): boolean {
  const servingNode = servingNodeOf(testCase);
  const mayHaveServed = (direct: JudgedCase): boolean => servingNode === undefined || servingNode === direct.cell.node;
  return sameCaseOnEachNode(view, testCase).some((direct) => failsWithSameCode(direct, testCase) && mayHaveServed(direct));
}

export function chatPassesDirectly(view: RunView, chat: JudgedCase): boolean {
  const direct = sameChatOnEachNode(view, chat);
  return direct.some(isPassedCase) && !direct.some(isFailedCase);
}

export function chatPassesOrFailsDifferentlyOnNodes(view: RunView, chat: JudgedCase): boolean {
  const direct = sameChatOnEachNode(view, chat);
  return direct.some(isPassedCase) && !direct.some((same) => failsWithSameCode(same, chat));
}

/** True if every working node has one of these failures. In a cluster of several nodes, at least 2 must be working. */
export function areOnEveryWorkingNode(view: RunView, failures: readonly JudgedCase[]): boolean {
  const working = probedNodesOf(view).filter((node) => !brokenNodes(view).has(node));
  const failing = new Set(failures.map(({ cell }) => cell.node));
  return failures.length > 0 && working.length >= Math.min(2, probedNodesOf(view).length) && working.every((node) => failing.has(node));
}

export const areSpecificToNode = (view: RunView, failures: readonly JudgedCase[]): boolean =>
  probedNodesOf(view).length > 1 && areNodeSpecificFailures(view, failures);

/** True if the test cases reached more than one provider. Only test cases with exactly one possible provider count. */
export function spanSeveralProviders(cases: readonly JudgedCase[]): boolean {
  const certainProviders = cases.map(providersOf).filter((providers) => providers.length === 1);
  return unique(certainProviders.flat()).length > 1;
}
