import type { CheckId } from '../../judge/check-ids.js';
import { casesOfCheck, groupedBy, identityOf, isConclusive, isUser, plural } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { involvesSuspects } from '../facts/factors.js';
import type { Claim } from '../rule.js';
import type { Counted } from './counts-sentence.js';

// The evidence of a finding begins with a count, such as "all 12 chats fail on aisbf-2". This file chooses the words for what is counted.
// Suspects (stored as `culprits`) are the components that the finding blames. A test case keeps its definition in the field `cell`.

/** Checks that send the token or password of a user without naming a user identity. */
const USER_CHECKS: readonly CheckId[] = ['shared-database', 'revocation', 'dashboard-session'];

/** Joins the names of checks: `a`, `a and b`, or `a and 3 other checks`. */
function checkNames([first = '', ...others]: readonly string[]): string {
  if (others.length === 0) return first;
  return `${first} and ${others.length === 1 ? others[0] : plural(others.length, 'other check')}`;
}

/** Whether a test case sends the credentials of a user. */
function needsUser(view: RunView, { cell: definition }: JudgedCase): boolean {
  if (isUser(view, definition.identity)) return true;
  return definition.node !== undefined && USER_CHECKS.some((id) => id === definition.check);
}

/** Whether the suspects accepted a user's token in some test. A node on a copy of the database still accepts the tokens that were copied. */
function acceptsSomeUser(view: RunView, suspects: Claim['finding']['culprits']): boolean {
  // `part` names what a test case tests within its check.
  const passedTokenTests = view.cells.filter(({ cell, verdict: result }) => cell.part === 'accepted' && result.status === 'pass');
  return passedTokenTests.some((testCase) => needsUser(view, testCase) && involvesSuspects(testCase, suspects));
}

/** Describes the test cases that a finding counts. The suspects may pass many other tests, so the words must be specific. */
export function describeCountedTests(
  view: RunView,
  cases: readonly JudgedCase[],
  { culprits: suspects, layer }: Claim['finding'],
): Counted {
  const casesByCheck = [...groupedBy(cases, ({ cell }) => cell.check)];
  // The check with the most test cases comes first.
  const checks = casesByCheck.sort(([, a], [, b]) => b.length - a.length).map(([check]) => check);
  const evaluatedCasesOfSuspects = checks
    .flatMap((check) => casesOfCheck(view, check))
    .filter((testCase) => isConclusive(testCase) && involvesSuspects(testCase, suspects));
  const isAll = evaluatedCasesOfSuspects.length === cases.length;
  const onlyCheck = checks.length === 1 ? checks[0] : undefined;
  if (onlyCheck === 'route-matrix') return { noun: 'chat', isAll };
  if (onlyCheck === SPECS_CHECK && view.ctx.cluster.specs !== undefined) {
    // This check runs the user-defined tests (specs). There, `part` identifies the spec.
    const specCount = new Set(cases.map(({ cell }) => cell.part)).size;
    return { noun: 'test', which: specCount === 1 ? 'of this spec' : 'of these specs', isAll: true };
  }
  const blamesIdentity = suspects.some(({ factor: kind }) => kind === 'identity');
  if (checks.length > 1 && !blamesIdentity) {
    if (cases.every((testCase) => needsUser(view, testCase))) {
      if (layer !== 'database') return { noun: 'request', which: 'of users', isAll: false };
      return { noun: 'request', which: 'that need the user database', isAll: !acceptsSomeUser(view, suspects) };
    }
    if (cases.every(({ cell }) => identityOf(view, cell.identity)?.kind === 'global'))
      return { noun: 'request', which: 'with a global token' };
  }
  return { noun: 'test', which: `of ${checkNames(checks)}`, isAll };
}
