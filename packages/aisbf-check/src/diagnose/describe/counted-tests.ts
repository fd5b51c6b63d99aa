import type { CheckId } from '../../judge/check-ids.js';
import { casesOf, groupedBy, identityOf, isUser, judged, plural } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { involvesSuspects } from '../facts/factors.js';
import type { Claim } from '../rule.js';
import type { Counted } from './counts-sentence.js';

/** Checks that send the token or password of a user without naming a user identity. */
const USER_CHECKS: readonly CheckId[] = ['shared-database', 'revocation', 'dashboard-session'];

/** `a`, `a and b`, `a and 3 other checks`. */
const checkNames = ([first = '', ...others]: readonly string[]): string =>
  others.length === 0 ? first : `${first} and ${others.length === 1 ? others[0] : plural(others.length, 'other check')}`;

/** Describes the tests that a finding counts, for its first line of evidence. The suspect may pass many other tests, so the words must be specific. */
export function countedTests(view: RunView, cases: readonly JudgedCase[], { culprits, layer }: Claim['finding']): Counted {
  const checks = [...groupedBy(cases, ({ cell }) => cell.check)].sort((a, b) => b[1].length - a[1].length).map(([check]) => check);
  const possible = checks
    .flatMap((check) => casesOf(view, check))
    .filter((testCase) => judged(testCase) && involvesSuspects(testCase, culprits));
  const isAll = possible.length === cases.length;
  if (checks.join() === 'route-matrix') return { noun: 'chat', isAll };
  if (checks.join() === SPECS_CHECK && view.ctx.cluster.specs !== undefined)
    return { noun: 'test', which: new Set(cases.map(({ cell }) => cell.part)).size === 1 ? 'of this spec' : 'of these specs', isAll: true };
  if (checks.length > 1 && !culprits.some(({ factor }) => factor === 'identity')) {
    const needsUser = ({ cell }: JudgedCase) =>
      isUser(view, cell.identity) || (cell.node !== undefined && USER_CHECKS.some((id) => id === cell.check));
    if (cases.every(needsUser)) {
      // A node on a copy of the database still accepts the tokens that were copied.
      const isAccepted = view.cells.some(
        (one) => one.cell.part === 'accepted' && one.verdict.status === 'pass' && needsUser(one) && involvesSuspects(one, culprits),
      );
      return {
        noun: 'request',
        which: layer === 'database' ? 'that need the user database' : 'of users',
        isAll: layer === 'database' && !isAccepted,
      };
    }
    if (cases.every(({ cell }) => identityOf(view, cell.identity)?.kind === 'global'))
      return { noun: 'request', which: 'with a global token' };
  }
  return { noun: 'test', which: `of ${checkNames(checks)}`, isAll };
}
