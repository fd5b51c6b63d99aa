import { failedWith } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { isOnTokenCheckingNode } from '../../facts/node-of-case.js';
import { casesIfAllUsersUnknown, isEffectOfOtherDatabase, isUserTokenUnknown } from '../../facts/other-database.js';
import { isAccessError } from '../../facts/store-errors.js';
import type { Detection } from '../definition.js';

export const missesSharedRow = (judged: JudgedCase): boolean => failedWith(judged, 'row-not-seen', 'token-unknown', 'usage-not-written');

/** True if the test case was run on a node whose responses can show which database it uses. */
export function canShowDatabase(judged: JudgedCase, view: RunView): boolean {
  const { status } = judged.result;
  const wasRun = status !== 'not-evaluated' && status !== 'not-applicable';
  return isOnTokenCheckingNode(view, judged) && wasRun;
}

/** This step of the shared-database check logs in with the nodes' MySQL account, and lists the visible schemas. */
const VISIBLE_SCHEMAS_PART = 'visible';

export const nodesAccountProbes = (view: RunView): readonly JudgedCase[] =>
  view.cases.filter(({ test }) => test.part === VISIBLE_SCHEMAS_PART);

export const isNodesAccountRejected = (view: RunView): boolean => nodesAccountProbes(view).some((probe) => isAccessError(probe));

export const unusedDatabaseDetection: Detection = {
  component: 'node',
  where: (judged, view) => missesSharedRow(judged) || casesIfAllUsersUnknown(view).has(judged),
  onNodes: 'all',
  comparable: canShowDatabase,
  // If nodes reject users, the requests through the balancer fail too.
  explains({ view }) {
    const allTestCases = view.cases;
    const rejectsUsers = allTestCases.some((judged) => isUserTokenUnknown(view, judged));
    return allTestCases.filter(
      (judged) => isEffectOfOtherDatabase(view, judged) || (rejectsUsers && failedWith(judged, 'balancer-failed')),
    );
  },
};
