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
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { hasNode, isUnknownToken, isUserCase } from './case-kinds.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { isOnTokenCheckingNode } from './node-of-case.js';
import { nodesOnOtherDatabase } from './node-states.js';

// Users and their tokens are rows in the shared MySQL database. A node may use another database: a local SQLite file, which does not have
// them, or a read-only replica. Global tokens are in the node's own files, and keep working.

/** These checks compare a node with the shared database, or change that database and wait for the node to follow. */
const SHARED_DATABASE_CHECKS: readonly CheckId[] = ['shared-database', 'migration-level', 'revocation', 'config-convergence'];

/**
 * Decides whether a test case is of a kind that goes wrong on a node that uses another database.
 *
 * @example
 * The token of the user alice gets `403 "Invalid authentication token"`: true. A chat with a global token times out: false.
 */
export function isEffectOfOtherDatabase(view: RunView, judged: JudgedCase): boolean {
  if (isOfCheck(judged, ...SHARED_DATABASE_CHECKS)) return true;
  if (isFailedOrBlockedLogin(judged)) return true;
  if (isUserTokenUnknown(view, judged) || neededChatWasRejected(judged)) return true;
  return isUserCaseOrUsersEntry(view, judged) && isBlockedByOtherFailure(judged);
}

/** True if a node rejected a user's token because it does not know it. Some results record in `kind` that the token is a user's. */
export function isUserTokenUnknown(view: RunView, judged: JudgedCase): boolean {
  if (!isUnknownToken(judged)) return false;
  return isUserCaseOrUsersEntry(view, judged) || dataString(judged, 'kind') === 'user';
}

function isUserCaseOrUsersEntry(view: RunView, judged: JudgedCase): boolean {
  const { identity, part } = judged.test;
  if (identity === undefined && isOfCheck(judged, 'consistency')) {
    // Such a test case has the id of an entry of the cluster file in `part`. The entry names its caller in `as`.
    const entry = view.ctx.cluster.consistency.find(({ id }) => id === part);
    return isUser(view, entry?.as);
  }
  return isUser(view, identity);
}

/** True if the test case is inconclusive because it needed a chat, and the node rejected that chat's token. */
const neededChatWasRejected = (judged: JudgedCase): boolean =>
  judged.result.status === 'unknown' && dataString(judged, 'chat') === 'refused';

/** A dashboard login writes to the database. A read-only replica rejects the write, and the node then returns an error. */
function isFailedOrBlockedLogin(judged: JudgedCase): boolean {
  if (!isOfCheck(judged, 'dashboard-session')) return false;
  return failedWith(judged, 'login-failed', 'unexpected-status') || isBlockedByOtherFailure(judged);
}

/**
 * Returns the test cases that try the users' tokens, if every one failed as "unknown token". That suggests that no node uses the shared
 * database. One user may just have a wrong token, so at least 2 are needed. The set is empty otherwise.
 *
 * @example
 * All 3 nodes reject the tokens of the users alice and bob as unknown, and the run had no access to MySQL. The 6 test cases are returned.
 */
export const casesIfAllUsersUnknown = memoizePerObject((view: RunView): ReadonlySet<JudgedCase> => {
  if (isDatabaseOfNodesKnown(view)) return new Set();
  const userTokenCases = tokenAcceptanceCases(view).filter((judged) => isUserCase(view, judged));
  const cases = userTokenCases.filter((judged) => isOnTokenCheckingNode(view, judged));
  const hasSeveralUsers = new Set(cases.map(({ test }) => test.identity)).size > 1;
  return new Set(hasSeveralUsers && cases.every(isUnknownToken) ? cases : []);
});

/** True if other results already show which database some node uses, so that there is no need to infer it from rejected tokens. */
function isDatabaseOfNodesKnown(view: RunView): boolean {
  if (nodesOnOtherDatabase(view).size > 0) return true;
  const someNodeUsesSharedDatabase = casesOfCheck(view, 'shared-database').filter(hasNode).some(isPassedCase);
  const someUserCanChat = directChats(view).some((chat) => isUserCase(view, chat) && isPassedCase(chat));
  return someNodeUsesSharedDatabase || someUserCanChat;
}
