import type { CheckId } from '../../judge/check-ids.js';
import {
  casesOfCheck,
  dataString,
  directChats,
  failedWith,
  isOfCheck,
  isPassedCase,
  isUser,
  tokenAcceptanceCases,
  wasRejectedAs,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { nodesOnOtherDatabase, nodesWithAuthSignal } from './node-states.js';

// Recognizes the failures of a node that uses another database than the one that the cluster file declares.

/** These checks change the declared database, so a node that uses another database fails them. */
const CHANGE_CHECKS: readonly CheckId[] = ['revocation', 'config-convergence'];

const isUnknownToken = (testCase: JudgedCase): boolean => wasRejectedAs(testCase, 'unknown-token');

/** True if the test case used a user's token. In the `consistency` check, the declared comparison names that identity in its field `as`. */
const isSentAsUser = (view: RunView, testCase: JudgedCase): boolean => {
  const { identity, part: comparisonId } = testCase.cell;
  const comparison = view.ctx.cluster.consistency.find(({ id }) => id === comparisonId);
  const comparisonIdentity = isOfCheck(testCase, 'consistency') ? comparison?.as : undefined;
  return isUser(view, identity ?? comparisonIdentity);
};

/** True if the node rejected a user's token as unknown. */
export const isUserTokenUnknown = (view: RunView, testCase: JudgedCase): boolean =>
  isUnknownToken(testCase) && (isSentAsUser(view, testCase) || dataString(testCase, 'kind') === 'user');

/** True if the test case is inconclusive because the node refused a chat that it needed. */
const isChatRefused = (testCase: JudgedCase): boolean =>
  testCase.verdict.status === 'unknown' && dataString(testCase, 'chat') === 'refused';

/** True if the test case is one that goes wrong when its node uses a database other than the declared one. */
export const isEffectOfOtherDatabase = (view: RunView, testCase: JudgedCase): boolean =>
  ['shared-database', 'migration-level', ...CHANGE_CHECKS].includes(testCase.cell.check) ||
  // A login writes to the database. A replica rejects the write, and released nodes then return an error.
  (isOfCheck(testCase, 'dashboard-session') &&
    (failedWith(testCase, 'login-failed', 'unexpected-status') || isBlockedByOtherFailure(testCase))) ||
  isUserTokenUnknown(view, testCase) ||
  isChatRefused(testCase) ||
  (isSentAsUser(view, testCase) && isBlockedByOtherFailure(testCase));

/**
 * Returns the probes of user tokens, if every node that checks tokens rejects the tokens of all users (at least 2) as unknown.
 * The set is empty if other results already show which database the nodes use.
 */
export const probesIfAllUsersUnknown = memoizePerObject((view: RunView): ReadonlySet<JudgedCase> => {
  const tokenCheckingNodes = new Set(nodesWithAuthSignal(view));
  const cases = tokenAcceptanceCases(view).filter(({ cell }) => tokenCheckingNodes.has(cell.node ?? '') && isUser(view, cell.identity));
  const hasOtherEvidence =
    nodesOnOtherDatabase(view).size > 0 ||
    casesOfCheck(view, 'shared-database').some((testCase) => testCase.cell.node !== undefined && isPassedCase(testCase)) ||
    directChats(view).some((testCase) => isUser(view, testCase.cell.identity) && isPassedCase(testCase));
  const hasSeveralUsers = new Set(cases.map(({ cell }) => cell.identity)).size > 1;
  if (hasOtherEvidence || !hasSeveralUsers) return new Set();
  return new Set(cases.every(isUnknownToken) ? cases : []);
});
