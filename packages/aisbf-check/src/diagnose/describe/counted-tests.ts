import type { CheckId } from '../../judge/check-ids.js';
import { casesOfCheck, groupedBy, identityOf, isConclusive, isUser, plural } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { involvesSuspects } from '../facts/factors.js';
import type { Claim } from '../rule.js';
import type { Counted } from './counts-sentence.js';

// The evidence of a finding begins with a count, such as "all 12 chats fail on aisbf-2". This file chooses the words for what is counted.
// The suspects are the components that the finding blames.

/** These checks send the token or password of a user, although their test cases have no user in the field `identity`. */
const USER_CHECKS: readonly CheckId[] = ['shared-database', 'revocation', 'dashboard-session'];

/** Joins the names of checks: `a`, `a and b`, or `a and 3 other checks`. */
function checkNames([first = '', ...otherNames]: readonly string[]): string {
  if (otherNames.length === 0) return first;
  return `${first} and ${otherNames.length === 1 ? otherNames[0] : plural(otherNames.length, 'other check')}`;
}

/** Whether a test case sends the credentials of a user. */
function needsUser(view: RunView, { cell: definition }: JudgedCase): boolean {
  if (isUser(view, definition.identity)) return true;
  return definition.node !== undefined && USER_CHECKS.some((id) => id === definition.check);
}

/** Whether the suspects accepted a user's token in some test. For example, a node that uses a copy of the database accepts the older tokens. */
function acceptsSomeUser(view: RunView, suspects: Claim['finding']['culprits']): boolean {
  // The test cases with the part `accepted` test that a node accepts a token.
  const passedTokenTests = view.cells.filter(
    ({ cell: definition, verdict: result }) => definition.part === 'accepted' && result.status === 'pass',
  );
  return passedTokenTests.some((testCase) => needsUser(view, testCase) && involvesSuspects(testCase, suspects));
}

/** Describes the test cases that a finding counts. The suspects may pass many other tests, so the words must be specific. */
export function describeCountedTests(
  view: RunView,
  cases: readonly JudgedCase[],
  { culprits: suspects, layer }: Claim['finding'],
): Counted {
  const casesByCheck = [...groupedBy(cases, ({ cell: definition }) => definition.check)];
  // The check with the most test cases comes first.
  const checks = casesByCheck.sort(([, a], [, b]) => b.length - a.length).map(([check]) => check);
  const evaluatedCasesOfSuspects = checks
    .flatMap((check) => casesOfCheck(view, check))
    .filter((testCase) => isConclusive(testCase) && involvesSuspects(testCase, suspects));
  // `isAll` allows the sentence to say "all".
  const isAll = evaluatedCasesOfSuspects.length === cases.length;
  const onlyCheck = checks.length === 1 ? checks[0] : undefined;
  if (onlyCheck === 'route-matrix') return { noun: 'chat', isAll };
  if (onlyCheck === SPECS_CHECK && view.ctx.cluster.specs !== undefined) {
    // This check runs the user-defined tests (specs). The `part` of each test case identifies its spec.
    const specCount = new Set(cases.map(({ cell: definition }) => definition.part)).size;
    return { noun: 'test', which: specCount === 1 ? 'of this spec' : 'of these specs', isAll: true };
  }
  const blamesIdentity = suspects.some(({ factor: kind }) => kind === 'identity');
  if (checks.length > 1 && !blamesIdentity) {
    if (cases.every((testCase) => needsUser(view, testCase))) {
      if (layer !== 'database') return { noun: 'request', which: 'of users', isAll: false };
      return { noun: 'request', which: 'that need the user database', isAll: !acceptsSomeUser(view, suspects) };
    }
    const allUseGlobalToken = cases.every(({ cell: definition }) => identityOf(view, definition.identity)?.kind === 'global');
    if (allUseGlobalToken) return { noun: 'request', which: 'with a global token' };
  }
  return { noun: 'test', which: `of ${checkNames(checks)}`, isAll };
}
