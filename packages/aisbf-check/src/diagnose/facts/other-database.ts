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

/** These checks change the declared database, so a node that uses another database fails them. */
const CHANGE_CHECKS: readonly CheckId[] = ['revocation', 'config-convergence'];

const isUnknownToken = (testCase: JudgedCase): boolean => wasRejectedAs(testCase, 'unknown-token');

/** True if the test case used a user's token. A test case of the `consistency` check takes its identity from `as` in the cluster file. */
const isSentAsUser = (view: RunView, testCase: JudgedCase): boolean => {
  const { identity, part } = testCase.cell;
  const comparison = view.ctx.cluster.consistency.find(({ id }) => id === part);
  const comparisonIdentity = isOfCheck(testCase, 'consistency') ? comparison?.as : undefined;
  return isUser(view, identity ?? comparisonIdentity);
};

export const isUserTokenUnknown = (view: RunView, testCase: JudgedCase): boolean =>
  isUnknownToken(testCase) && (isSentAsUser(view, testCase) || dataString(testCase, 'kind') === 'user');

const isChatRefused = (testCase: JudgedCase): boolean =>
  testCase.verdict.status === 'unknown' && dataString(testCase, 'chat') === 'refused';

/** A dashboard login writes to the database. A read-only replica rejects the write, and the node then returns an error. */
const isFailedOrBlockedLogin = (testCase: JudgedCase): boolean =>
  isOfCheck(testCase, 'dashboard-session') &&
  (failedWith(testCase, 'login-failed', 'unexpected-status') || isBlockedByOtherFailure(testCase));

export const isEffectOfOtherDatabase = (view: RunView, testCase: JudgedCase): boolean =>
  ['shared-database', 'migration-level', ...CHANGE_CHECKS].includes(testCase.cell.check) ||
  isFailedOrBlockedLogin(testCase) ||
  isUserTokenUnknown(view, testCase) ||
  isChatRefused(testCase) ||
  (isSentAsUser(view, testCase) && isBlockedByOtherFailure(testCase));

/**
 * Returns the test cases that try the users' tokens, if all of them failed as "unknown token" and there are at least 2 users.
 * Returns an empty set otherwise, and also if other results already show which database the nodes use.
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
