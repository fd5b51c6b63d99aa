import { allChecks } from '../../checks/registry.js';
import { casesNamed, failed, hasCode, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { catalogue } from '../findings/catalogue.js';
import { detectionsOf } from '../findings/definition.js';
import { mayBeChance } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';

/** The codes that some definition accounts for. Those written out here occur only in a `where` or among the effects. */
const KNOWN_CODES: readonly ResultCode[] = [
  ...catalogue.flatMap(detectionsOf).flatMap(({ codes = [] }) => codes),
  'balancer-failed',
  'differs',
  'login-failed',
  'not-as-declared',
  'row-not-seen',
  'token-unknown',
  'upstream-failed',
];

/** Checks of users do not count: they have their own code for any failure, even for the effect of a known cause. */
const isUnknownConclusion = (testCase: JudgedCase): boolean =>
  failed(testCase) &&
  !mayBeChance(testCase) &&
  !hasCode(testCase, ...KNOWN_CODES) &&
  allChecks.some(({ id }) => id === testCase.cell.check);

/**
 * Drops the claims that rest on single responses only, and would explain away a conclusion that no definition or rule knows. That conclusion may
 * be their cause. The statistical attribution then names the component, and quotes the sentence of the check.
 */
export function dropGuesses(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const named = new Set(claims.flatMap(({ restsOn, explains }) => restsOn ?? explains));
  const unknown = new Set(view.cells.filter((testCase) => isUnknownConclusion(testCase) && !named.has(testCase.id)).map(({ id }) => id));
  const isGuess = ({ restsOn, explains }: Claim): boolean =>
    restsOn !== undefined &&
    explains.some((id) => unknown.has(id)) &&
    casesNamed(view, restsOn).every((testCase) => failed(testCase) && mayBeChance(testCase));
  return unknown.size === 0 ? claims : claims.filter((claim) => !isGuess(claim));
}
