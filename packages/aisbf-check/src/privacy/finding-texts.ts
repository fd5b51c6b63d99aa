import { mapValues, pick } from 'es-toolkit';
import { describeFinding } from '../diagnose/claims/describe-finding.js';
import { cooldownNoteOf } from '../diagnose/phrases/safe-commands.js';
import { suspectNames } from '../diagnose/phrases/suspect-names.js';
import type { Finding, Suspect } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import type { Assessment } from '../report/assessment.js';
import { type PublicFacts, TEXT_REMOVED } from './public-facts.js';

/** The title of a finding (a diagnosed problem), its likely causes, and what an operator should check first. */
type Texts = Pick<Finding, 'title' | 'likely' | 'firstCheck'>;

/** One run, diagnosed twice. */
export interface Diagnoses {
  readonly original: Assessment;
  /** The second diagnosis, which never saw the users' prompts and answers. Its texts are safe, but it may lack some findings. */
  readonly shareable: Assessment;
  readonly facts: PublicFacts;
}

/** Matches the fixed phrases that a title uses in place of a list of names, such as `nodes` or `2 specs fail`. */
const IN_PLACE_OF_NAMES = /^(?:nodes|tokens|identities|routes|providers|\d+ specs fail)$/;
/** Captures the name and the place in `Spec "returns and refunds" fails on n1`. The name may contain any word or sign. */
const FAILED_SPEC = /^Spec "(.*)" fails(?: (?:on|through the) (.+))?$/s;
/** These words surround the names in `n1, n2 and 3 others`. */
const AROUND_NAMES = / and \d+ others$|, | and | or |"/;

/** True if a value has only public names, such as those of the cluster file, and our own words around them. */
function isMadeOfNames(value: string, facts: PublicFacts): boolean {
  if (facts.isPublicName(value) || IN_PLACE_OF_NAMES.test(value)) return true;
  const [, spec, place = ''] = FAILED_SPEC.exec(value) ?? [];
  if (spec !== undefined) return facts.isPublicName(spec) && isMadeOfNames(place, facts);
  const names = value.split(AROUND_NAMES).filter((part) => part !== '');
  return names.every(facts.isPublicName);
}

/**
 * Writes the texts of a finding again from its `wording`: the templates, and the values that were filled into them. A value that may be
 * private becomes `[text removed]`. It returns undefined if the finding was not written from templates.
 */
function textsFromTemplates(finding: Finding, suspects: readonly Suspect[], { original, shareable, facts }: Diagnoses): Texts | undefined {
  const wording = original.wordings?.get(fingerprintOf(finding));
  if (wording === undefined) return undefined;
  const secondWordings = [...(shareable.wordings?.values() ?? [])];
  const valuesOfSecondDiagnosis = secondWordings.flatMap(({ values }) => Object.values(values));
  const isSafe = (value: string | number): boolean => {
    if (typeof value === 'number') return true;
    return valuesOfSecondDiagnosis.includes(value) || isMadeOfNames(value, facts);
  };
  const values = mapValues(wording.values, (value) => (isSafe(value) ? value : TEXT_REMOVED));
  const texts = pick(describeFinding({ ...wording, values }, suspects), ['title', 'likely', 'firstCheck']);
  const warning = cooldownNoteOf(shareable.view, original.document.findings);
  return warning === undefined ? texts : { ...texts, firstCheck: `${texts.firstCheck} ${warning}` };
}

/**
 * Chooses a title and advice for a finding that quote no private text, and that stay as close to the original as possible.
 * @param rediagnosed the same finding in the second diagnosis, or undefined if that diagnosis lacks it
 * @example `2 specs fail with provider alpha` was diagnosed from the text of an answer, so the second diagnosis lacks it. Its template
 * needs only `2 specs fail` and `alpha`, which are safe, and so gives the same title again.
 */
export function shareableTexts(
  finding: Finding,
  suspects: readonly Suspect[],
  rediagnosed: Texts | undefined,
  diagnoses: Diagnoses,
): Texts {
  const fromTemplates = textsFromTemplates(finding, suspects, diagnoses);
  const sourceOf = (field: 'title' | 'firstCheck'): Texts => {
    // A safe source that has exactly the original sentence is the best.
    if (rediagnosed?.[field] === finding[field]) return rediagnosed;
    if (fromTemplates?.[field] === finding[field]) return fromTemplates;
    // The next best are the original templates, unless a value had to be removed from the title.
    if (fromTemplates !== undefined && !fromTemplates.title.includes(TEXT_REMOVED)) return fromTemplates;
    const lastResort = { title: [finding.id, ...suspectNames(suspects)].join(' '), firstCheck: 'Read the report of the run.' };
    return rediagnosed ?? fromTemplates ?? lastResort;
  };
  // The likely causes belong to the advice, so they come from the same source.
  const { firstCheck, likely } = sourceOf('firstCheck');
  return { title: sourceOf('title').title, firstCheck, ...(likely && { likely }) };
}
