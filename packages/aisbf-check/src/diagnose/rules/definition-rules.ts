import { mapValues, pickBy } from 'es-toolkit';
import { didNotPass, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { reasonsOf } from '../describe/fact-text.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { type CatalogueEntry, catalogue } from '../findings/catalogue.js';
import { detectionsOf, type Explanation, type Match } from '../findings/definition.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { findMatches } from './matches.js';

// The catalogue defines every finding. A definition may have a `detect` condition, which says when the finding applies.
// A match is a group of failed test cases that meets such a condition. This file turns each match into a claim (a proposed finding).

/** A title shows this in place of a value that the run record lacks. */
const UNKNOWN_VALUE = '?';

/** Builds the claim for a match. The optional callbacks of `explanation` replace the default suspects, facts and next command. */
function claimFor(definition: CatalogueEntry, match: Match, variants: readonly string[], explanation: Explanation): Claim {
  const { id } = definition;
  // A variant is another wording of a finding. A refinement is a variant that is applied on top of those in `variants`.
  const [refinement] = Object.entries(definition.variants ?? {}).find(([, variant]) => variant.refinesWhen?.(match)) ?? [];
  const values = mapValues(definition.values ?? {}, (compute) => compute(match) || UNKNOWN_VALUE);
  const suspects = explanation.suspects?.(match) ?? match.suspects;
  const facts = explanation.facts?.(match) ?? reasonsOf(match.failures);
  const effects = explanation.explains?.(match) ?? [];
  const claim = makeClaim(id, {
    finding: { id, variants: [...variants, refinement], values },
    suspects,
    facts: unique(facts.filter((line) => line !== undefined)),
    next: explanation.next?.(match),
    explains: [...match.failures, ...effects.filter(didNotPass)],
    attribution: explanation.attribution ?? (suspects.includes(wholeClusterSuspect) ? 'everything' : 'attributed'),
    rivals: explanation.rivals?.(match) ?? [],
    comparedWith: explanation.comparedWith ?? 'same-questions',
  });
  // `restsOn` lists the test cases that show the cause itself, as opposed to its effects.
  return { ...claim, restsOn: match.failures.map((testCase) => testCase.id) };
}

/** Returns the claims for the definition's own `detect` condition. */
function claimsOfFinding(view: RunView, definition: CatalogueEntry): readonly Claim[] {
  const { detect, title, variants = {} } = definition;
  if (detect === undefined) return [];
  return findMatches(view, detect, title).map((match) => {
    const chosenVariants = pickBy(variants, (variant) => variant.when?.(match) === true);
    // The fields of the chosen variants override those of the condition.
    const explanation: Explanation = Object.assign({}, detect, ...Object.values(chosenVariants));
    return claimFor(definition, match, Object.keys(chosenVariants), explanation);
  });
}

/** Returns the claims for the variants that have a `detect` condition of their own. */
const claimsOfVariants = (view: RunView, definition: CatalogueEntry): readonly Claim[] =>
  Object.entries(definition.variants ?? {}).flatMap(([name, { detect, title = definition.title }]) =>
    detect === undefined ? [] : findMatches(view, detect, title).map((match) => claimFor(definition, match, [name], detect)),
  );

/** Turns each finding definition that has a `detect` condition into a rule, which proposes that finding wherever the condition is met. */
export const definitionRules: readonly Rule[] = catalogue
  .filter((definition) => detectionsOf(definition).length > 0)
  .map((definition) => ({
    id: definition.id,
    propose: (view) => [...claimsOfFinding(view, definition), ...claimsOfVariants(view, definition)],
  }));
