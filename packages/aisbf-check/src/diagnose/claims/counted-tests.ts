import type { CheckId } from '../../judge/check-ids.js';
import { casesOfCheck, identityOf, isConclusive, isUser, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { involvesSuspects } from '../facts/factors.js';
import { isOfCommand } from '../facts/spec-cases.js';
import type { Counted } from '../phrases/counts-sentence.js';
import type { Claim } from '../rule.js';

/** These checks send the token or password of a user, although their test cases have no user in the field `identity`. */
const USER_CHECKS: readonly CheckId[] = ['shared-database', 'revocation', 'dashboard-session'];

/** Joins the names of checks: `a`, `a and b`, or `a and 3 other checks`. */
function checkNames([first = '', ...otherNames]: readonly string[]): string {
  if (otherNames.length === 0) return first;
  return `${first} and ${otherNames.length === 1 ? otherNames[0] : plural(otherNames.length, 'other check')}`;
}

function needsUser(view: RunView, { test }: JudgedCase): boolean {
  if (isUser(view, test.identity)) return true;
  return test.node !== undefined && USER_CHECKS.some((id) => id === test.check);
}

/** Whether the suspects accepted a user's token in some test. For example, a node that uses a copy of the database accepts the older tokens. */
function acceptsSomeUser(view: RunView, suspects: Claim['finding']['culprits']): boolean {
  const passedTokenTests = view.cases.filter(({ test, result }) => test.part === 'accepted' && result.status === 'pass');
  return passedTokenTests.some((judged) => needsUser(view, judged) && involvesSuspects(judged, suspects));
}

/** The suspects may pass many other tests, so the words for what a finding counts must be specific. */
export function describeCountedTests(view: RunView, cases: readonly JudgedCase[], { culprits, layer }: Claim['finding']): Counted {
  const casesByCheck = [...mapByKnownKey(cases, ({ test }) => test.check)];
  const checks = casesByCheck.sort(([, a], [, b]) => b.length - a.length).map(([check]) => check);
  const onlyCheck = checks.length === 1 ? checks[0] : undefined;
  if (onlyCheck === SPECS_CHECK && view.ctx.cluster.specs !== undefined) {
    if (cases.every(isOfCommand)) return { noun: 'run', which: 'of your tests', isAll: true };
    const specCount = new Set(cases.map(({ test }) => test.part)).size;
    return { noun: 'test', which: specCount === 1 ? 'of this spec' : 'of these specs', isAll: true };
  }
  const evaluatedCasesOfSuspects = checks
    .flatMap((check) => casesOfCheck(view, check))
    .filter((judged) => isConclusive(judged) && involvesSuspects(judged, culprits));
  const isAll = evaluatedCasesOfSuspects.length === cases.length;
  if (onlyCheck === 'route-matrix') return { noun: 'chat', isAll };
  const blamesIdentity = culprits.some(({ factor }) => factor === 'identity');
  if (checks.length > 1 && !blamesIdentity) {
    if (cases.every((judged) => needsUser(view, judged))) {
      if (layer !== 'database') return { noun: 'request', which: 'with a user token', isAll: false };
      return { noun: 'request', which: 'that need the user database', isAll: !acceptsSomeUser(view, culprits) };
    }
    const allUseGlobalToken = cases.every(({ test }) => identityOf(view, test.identity)?.kind === 'global');
    if (allUseGlobalToken) return { noun: 'request', which: 'with a global token' };
  }
  return { noun: 'test', which: `in ${checkNames(checks)}`, isAll };
}
