import type { CheckId } from '../../judge/check-ids.js';
import { acceptedCases, casesOf, directChats, failedWith, isOfCheck, isUser, passed, refusedAs, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { isBlocked } from './consequences.js';
import { nodesOnOtherDatabase, nodesWithAuthSignal } from './node-states.js';

/** Whoever looks into another database is shown no change of this one. */
const changeChecks: readonly CheckId[] = ['revocation', 'config-convergence'];

const unknownToken = (testCase: JudgedCase): boolean => refusedAs(testCase, 'unknown-token');

const ofUser = (view: RunView, testCase: JudgedCase): boolean => {
  const item = view.ctx.cluster.consistency.find((one) => one.id === testCase.cell.part);
  return isUser(view, testCase.cell.identity ?? (isOfCheck(testCase, 'consistency') ? item?.as : undefined));
};

export const refusedUser = (view: RunView, testCase: JudgedCase): boolean =>
  unknownToken(testCase) && (ofUser(view, testCase) || text(testCase, 'kind') === 'user');

const chatRefused = (testCase: JudgedCase): boolean => testCase.verdict.status === 'unknown' && text(testCase, 'chat') === 'refused';

/** What a node that looks into another database shows of it. */
export const followsDatabase = (view: RunView, testCase: JudgedCase): boolean =>
  ['shared-database', 'migration-level', ...changeChecks].includes(testCase.cell.check) ||
  // A login writes, and a replica takes no writes: released nodes respond with an error then.
  (isOfCheck(testCase, 'dashboard-session') && (failedWith(testCase, 'login-failed', 'unexpected-status') || isBlocked(testCase))) ||
  refusedUser(view, testCase) ||
  chatRefused(testCase) ||
  (ofUser(view, testCase) && isBlocked(testCase));

/** Where nothing else shows which database nodes use: the rejections of several users, if no node that checks tokens knows any user. */
export const everyUserUnknown = oncePer((view: RunView): ReadonlySet<JudgedCase> => {
  const telling = new Set(nodesWithAuthSignal(view));
  const cases = acceptedCases(view).filter(({ cell }) => telling.has(cell.node ?? '') && isUser(view, cell.identity));
  const isShown =
    nodesOnOtherDatabase(view).size > 0 ||
    casesOf(view, 'shared-database').some((testCase) => testCase.cell.node !== undefined && passed(testCase)) ||
    directChats(view).some((testCase) => isUser(view, testCase.cell.identity) && passed(testCase));
  return new Set(!isShown && new Set(cases.map(({ cell }) => cell.identity)).size > 1 && cases.every(unknownToken) ? cases : []);
});
