import { difference, isEqual, omit, pick } from 'es-toolkit';
import type { Finding } from '../../model/finding.js';
import { describeFinding, hasPlural } from '../claims/describe-finding.js';
import { joinAllNames, joinNamesShort } from '../phrases/suspect-names.js';
import { suspectsOf } from '../resolve/claim-helpers.js';
import { OWN_VALUES } from '../resolve/equal-claims.js';
import type { Claim } from '../rule.js';

/** The evidence of further suspects would only repeat that of these. */
const MAX_SUSPECTS_WITH_FACTS = 3;

/** Returns the lines of evidence that the rules gave. */
export function factsOf({ finding, merged }: Claim): readonly string[] {
  if (merged === undefined) return finding.facts;
  const addedLater = difference(
    finding.facts,
    merged.parts.flatMap((part) => part.finding.facts),
  );
  return [...merged.parts.slice(0, MAX_SUSPECTS_WITH_FACTS).flatMap(factsOf), ...addedLater];
}

/** Words a claim from its definition. */
export function textsOf(claim: Claim): Pick<Finding, 'title' | 'likely' | 'firstCheck'> {
  const { finding, wording, merged } = claim;
  const first = merged?.parts[0];
  if (merged === undefined || first === undefined)
    return pick(describeFinding(wording, finding.culprits), ['title', 'likely', 'firstCheck']);
  const names = suspectsOf(claim, merged.kind);
  const others = names.filter((name) => !suspectsOf(first, merged.kind).includes(name));
  const ofFirst = textsOf(first);
  if (others.length === 0) return ofFirst;
  const namesItself = merged.kind === 'node' && 'node' in wording.values;
  const wordedWith = (node: string) =>
    describeFinding({ ...wording, values: { ...wording.values, ...(namesItself && { node }) } }, finding.culprits);
  // A number in the title, such as a date, may hold for the first suspect only.
  const haveSameValues = merged.parts.every((part) => isEqual(omit(part.wording.values, OWN_VALUES), omit(wording.values, OWN_VALUES)));
  return {
    ...ofFirst,
    title:
      haveSameValues && (namesItself || hasPlural(wording, 'title'))
        ? wordedWith(joinNamesShort(names)).title
        : `${ofFirst.title} (also ${joinNamesShort(others)})`,
    firstCheck: hasPlural(wording, 'firstCheck')
      ? wordedWith(joinAllNames(names)).firstCheck
      : `${ofFirst.firstCheck} The same goes for ${joinAllNames(others)}.`,
  };
}
