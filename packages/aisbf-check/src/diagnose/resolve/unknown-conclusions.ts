import { allChecks } from '../../checks/registry.js';
import { casesNamed, failed, hasCode, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { catalogue } from '../findings/catalogue.js';
import { detectionsOf } from '../findings/definition.js';
import { mayBeChance } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';

/** The result codes that some finding definition handles. The literal ones occur only in a definition's `where` or among its effects. */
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

/** Custom checks are excluded, because they use their own code for any failure, even for the effect of a known cause. */
const isUnknownConclusion = (testCase: JudgedCase): boolean =>
  failed(testCase) &&
  !mayBeChance(testCase) &&
  !hasCode(testCase, ...KNOWN_CODES) &&
  allChecks.some(({ id }) => id === testCase.cell.check);

/**
 * Drops claims (proposed findings) that rest only on single responses and would hide a failure whose result code no rule knows. That failure
 * may be their real cause. The statistical attribution then names the component and quotes the reason that the check gave.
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
