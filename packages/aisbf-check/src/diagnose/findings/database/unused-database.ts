import { failedWith } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { isOnTokenCheckingNode } from '../../facts/node-of-case.js';
import { everyUserUnknown, isEffectOfOtherDatabase, refusedUser } from '../../facts/other-database.js';
import { isAccessError } from '../../facts/store-errors.js';
import type { Detection } from '../definition.js';

/** Helpers for the finding definitions about nodes that do not use the declared database. */

export const missesSharedRow = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'row-not-seen', 'token-unknown', 'usage-not-written');

/** True if the test case was run on a node whose responses can show which database it uses. */
export const canShowDatabase = (testCase: JudgedCase, view: RunView): boolean =>
  isOnTokenCheckingNode(view, testCase) && testCase.verdict.status !== 'not-evaluated' && testCase.verdict.status !== 'not-applicable';

/** The test cases that log in with the account of the nodes, and list the schemas that it sees. */
export const nodesAccountProbes = (view: RunView): readonly JudgedCase[] => view.cells.filter(({ cell }) => cell.part === 'visible');

export const isNodesAccountRejected = (view: RunView): boolean => nodesAccountProbes(view).some((probe) => isAccessError(probe));

export const unusedByEveryNode: Detection = {
  component: 'node',
  where: (testCase, view) => missesSharedRow(testCase) || everyUserUnknown(view).has(testCase),
  onNodes: 'all',
  comparable: canShowDatabase,
  explains({ view }) {
    const rejectsUsers = view.cells.some((testCase) => refusedUser(view, testCase));
    return view.cells.filter(
      (testCase) => isEffectOfOtherDatabase(view, testCase) || (rejectsUsers && failedWith(testCase, 'balancer-failed')),
    );
  },
};
