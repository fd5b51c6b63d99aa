import { failedWith } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { isOnTokenCheckingNode } from '../../facts/node-of-case.js';
import { isEffectOfOtherDatabase, isUserTokenUnknown, probesIfAllUsersUnknown } from '../../facts/other-database.js';
import { isAccessError } from '../../facts/store-errors.js';
import type { Detection } from '../definition.js';

// Helpers for the findings about nodes that do not use the database of the cluster file.

/** True if the node does not see a row or token of the shared database, or does not write its usage rows there. */
export const missesSharedRow = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'row-not-seen', 'token-unknown', 'usage-not-written');

/** True if the test case was run on a node whose responses can show which database it uses. */
export function canShowDatabase(testCase: JudgedCase, view: RunView): boolean {
  const { status } = testCase.verdict;
  const wasRun = status !== 'not-evaluated' && status !== 'not-applicable';
  return isOnTokenCheckingNode(view, testCase) && wasRun;
}

/** This step of the shared-database check logs in with the nodes' MySQL account, and lists the visible schemas. */
const VISIBLE_SCHEMAS_PART = 'visible';

/** Returns the test cases that log in to MySQL with the account of the nodes. */
export const nodesAccountProbes = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter(({ cell }) => cell.part === VISIBLE_SCHEMAS_PART);

export const isNodesAccountRejected = (view: RunView): boolean => nodesAccountProbes(view).some((probe) => isAccessError(probe));

/** Detects that no node uses the declared database. */
export const unusedDatabaseDetection: Detection = {
  component: 'node',
  // Selects the test cases with a missing row. If the nodes reject every user as unknown, the rejected requests are selected too.
  where: (testCase, view) => missesSharedRow(testCase) || probesIfAllUsersUnknown(view).has(testCase),
  // Every node must have such failures. Only nodes that can show their database count.
  onNodes: 'all',
  comparable: canShowDatabase,
  // Lists the side effects, which get no finding of their own. If nodes reject users, the requests through the balancer fail too.
  explains({ view }) {
    const allTestCases = view.cells;
    const rejectsUsers = allTestCases.some((testCase) => isUserTokenUnknown(view, testCase));
    return allTestCases.filter(
      (testCase) => isEffectOfOtherDatabase(view, testCase) || (rejectsUsers && failedWith(testCase, 'balancer-failed')),
    );
  },
};
