import { mapValues, pick } from 'es-toolkit';
import { describeFinding } from '../../diagnose/claims/describe-finding.js';
import { suspectNames } from '../../diagnose/phrases/suspect-names.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Assessment } from '../../report/assessment.js';
import { type PublicFacts, TEXT_REMOVED } from './public-facts.js';

/** The title and the advice of a finding. */
type Texts = Pick<Finding, 'title' | 'likely' | 'firstCheck'>;

/** One run, diagnosed twice. */
export interface Diagnoses {
  readonly original: Assessment;
  /** The diagnosis of the record without the users' prompts and answers. Its texts are safe, but its findings may differ. */
  readonly shareable: Assessment;
  readonly facts: PublicFacts;
}

/** A title may have one of these in place of names, such as `nodes` or `2 specs fail`. */
const IN_PLACE_OF_NAMES = /^(?:nodes|tokens|identities|routes|providers|\d+ specs fail)$/;
/** These words surround the names in `Spec "refund" fails` and in `n1, n2 and 3 others`. */
const AROUND_NAMES = /^Spec "|" fails$| and \d+ others$|, | and | or |"/;

function isMadeOfNames(value: string, facts: PublicFacts): boolean {
  if (facts.isName(value) || IN_PLACE_OF_NAMES.test(value)) return true;
  const names = value.split(AROUND_NAMES).filter((part) => part !== '');
  return names.every(facts.isName);
}

/**
 * Fills the text templates of a finding again, with only the safe ones of its original values. A value is safe if it is a number, if it
 * consists of public names, or if the second diagnosis used it too. It returns undefined for a finding that has no templates.
 */
function textsFromTemplates(finding: Finding, suspects: readonly Suspect[], { original, shareable, facts }: Diagnoses): Texts | undefined {
  const wording = original.wordings?.get(fingerprintOf(finding));
  if (wording === undefined) return undefined;
  const secondWordings = [...(shareable.wordings?.values() ?? [])];
  const secondValues = secondWordings.flatMap(({ values }) => Object.values(values));
  const isSafe = (value: string | number): boolean => {
    if (typeof value === 'number') return true;
    return secondValues.includes(value) || isMadeOfNames(value, facts);
  };
  const values = mapValues(wording.values, (value) => (isSafe(value) ? value : TEXT_REMOVED));
  return pick(describeFinding({ ...wording, values }, suspects), ['title', 'likely', 'firstCheck']);
}

/**
 * Chooses a title and advice for a finding that quote no private text. There are two safe sources: the same finding in the second
 * diagnosis (`rediagnosed`), and the finding's templates. A source that gives exactly the original sentence is the best.
 * @example Only an answer's text showed the finding `2 specs fail with provider alpha`, so its templates give that title.
 */
export function shareableTexts(
  finding: Finding,
  suspects: readonly Suspect[],
  rediagnosed: Texts | undefined,
  diagnoses: Diagnoses,
): Texts {
  const fromTemplates = textsFromTemplates(finding, suspects, diagnoses);
  const hasGapInTitle = fromTemplates?.title.includes(TEXT_REMOVED) === true;
  const mostComplete = hasGapInTitle ? (rediagnosed ?? fromTemplates) : (fromTemplates ?? rediagnosed);
  const fallback = mostComplete ?? { title: [finding.id, ...suspectNames(suspects)].join(' '), firstCheck: 'Read the report of the run.' };
  const bestSourceOf = (field: 'title' | 'firstCheck'): Texts =>
    [rediagnosed, fromTemplates].find((source) => source?.[field] === finding[field]) ?? fallback;
  // The likely causes belong to the advice, so they come from the same source.
  const { firstCheck, likely } = bestSourceOf('firstCheck');
  return { title: bestSourceOf('title').title, firstCheck, ...(likely && { likely }) };
}
