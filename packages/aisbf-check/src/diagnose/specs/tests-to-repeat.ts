import { casesWithIds, groupedBy, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Repetition } from '../../record/events.js';
import type { Cause } from '../diagnosis.js';
import { casesBySpec, specCases } from '../facts/spec-cases.js';
import { cachedResponseOf } from './cached-responses.js';
import { isConfirmedByRepeats, mayBeChance } from './repeat-counts.js';
import { roundOnMembers } from './repeat-on-members.js';
import { roundWithControls } from './repeat-with-controls.js';

// A cause is a finding with the ids of the test cases (`cells`) that it explains. It is uncertain if it has rivals, which are other
// components that fit the failures equally well, or if only failure rates point to it (`isCorrelation`). Repeats can settle that.

/** If this many specs fail alike, chance is ruled out without any repeat. */
const SPECS_THAT_RULE_OUT_CHANCE = 3;

type FailuresOfSpec = readonly JudgedCase[];

const specNameOf = ({ cell }: JudgedCase): string | undefined => cell.part;

const hasRivals = ({ finding }: Cause): boolean => finding.rivals.length > 0;

/** Returns the failed tests of a cause, with one list for each spec. A cached response is left out, because it would only come again. */
function failuresBySpec(view: RunView, cause: Cause, allSpecTests: ReadonlySet<JudgedCase>): readonly FailuresOfSpec[] {
  const failures = casesWithIds(view, cause.cells).filter((test) => allSpecTests.has(test) && isFailedCase(test));
  const uncached = failures.filter((failure) => cachedResponseOf(view, failure) === undefined);
  return [...groupedBy(uncached, specNameOf).values()];
}

function isSpecConfirmed(view: RunView, failures: FailuresOfSpec): boolean {
  const [specName = ''] = failures.map(specNameOf);
  return isConfirmedByRepeats(failures, casesBySpec(view).get(specName) ?? []);
}

/** Decides whether an uncertain cause needs a comparison with passed tests. It needs none once repeats have confirmed it. */
function needsControls(view: RunView, cause: Cause, failingSpecs: readonly FailuresOfSpec[]): boolean {
  if (failingSpecs.some((failures) => isSpecConfirmed(view, failures))) return false;
  if (hasRivals(cause)) return true;
  if (failingSpecs.length >= SPECS_THAT_RULE_OUT_CHANCE) return false;
  // Only the first spec would be repeated. That is worthwhile for wrong replies, late replies and time-outs, which may be chance.
  const [ofFirstSpec = []] = failingSpecs;
  return ofFirstSpec.every(mayBeChance);
}

/**
 * Chooses the next round of tests to repeat, for the first uncertain cause that a round can help with. It prefers to repeat failed tests
 * beside passed ones (controls). Otherwise it sends a failed chat to each model (member) of its rotation.
 *
 * @param comparesMembers whether even a spec that fails every time is sent to the members of its rotation
 * @example One spec got a wrong reply on aisbf-2 only, so it is repeated there and on two other nodes. If three specs fail like that,
 * they get no such round, but a chat to a rotation may still be sent to its members.
 */
export function specTestsToRepeat(
  view: RunView,
  causes: readonly Cause[],
  maxRequests: number,
  comparesMembers: boolean,
): Repetition | undefined {
  const allSpecTests = new Set(specCases(view));
  const uncertainCauses = causes.filter((cause) => hasRivals(cause) || cause.isCorrelation === true);
  for (const cause of uncertainCauses) {
    const failingSpecs = failuresBySpec(view, cause, allSpecTests);
    // The specs share their cause, so it is enough to repeat the first.
    const [failures = []] = failingSpecs;
    const withControls = needsControls(view, cause, failingSpecs) ? roundWithControls(view, failures, maxRequests) : undefined;
    const round = withControls ?? roundOnMembers(view, failures, maxRequests, comparesMembers);
    if (round !== undefined) return round;
  }
  return undefined;
}
