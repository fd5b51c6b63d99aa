import { allChecks } from '../../checks/registry.js';
import { casesWithIds, hasCode, isFailedCase, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { catalogue } from '../findings/catalogue.js';
import { detectionsOf } from '../findings/definition.js';
import { mayBeChance } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';

/** The result codes that some finding definition handles. Most come from the definitions. The literal ones appear only in callbacks. */
const HANDLED_CODES: readonly ResultCode[] = [
  ...catalogue.flatMap(detectionsOf).flatMap(({ codes = [] }) => codes),
  'balancer-failed',
  'differs',
  'login-failed',
  'not-as-declared',
  'row-not-seen',
  'token-unknown',
  'upstream-failed',
];

/** True if the test case failed with a result code that cannot be random, and that no finding definition handles. */
function isUnhandledFailure(testCase: JudgedCase): boolean {
  const isDefiniteFailure = isFailedCase(testCase) && !mayBeChance(testCase);
  if (!isDefiniteFailure || hasCode(testCase, ...HANDLED_CODES)) return false;
  // Only built-in checks count. A custom check reports every failure with its own code, even if the cause is known.
  return allChecks.some(({ id }) => id === testCase.cell.check);
}

/**
 * A claim is a guess if all of its evidence may be random, and it lists an unhandled failure as an effect. That failure may be the real cause, so the
 * statistical search must get to examine it.
 */
export function dropGuesses(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const evidenceIds = new Set(claims.flatMap(({ restsOn, explains }) => restsOn ?? explains));
  const unhandledFailures = view.cells.filter((testCase) => isUnhandledFailure(testCase) && !evidenceIds.has(testCase.id));
  const unhandledIds = new Set(unhandledFailures.map(({ id }) => id));
  const isGuess = ({ restsOn, explains }: Claim): boolean => {
    const hidesUnhandledFailure = explains.some((id) => unhandledIds.has(id));
    if (restsOn === undefined || !hidesUnhandledFailure) return false;
    return casesWithIds(view, restsOn).every((testCase) => isFailedCase(testCase) && mayBeChance(testCase));
  };
  return unhandledIds.size === 0 ? claims : claims.filter((claim) => !isGuess(claim));
}
