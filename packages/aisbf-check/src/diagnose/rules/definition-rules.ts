import { mapValues, pickBy, uniq } from 'es-toolkit';
import { didNotPass } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { type CatalogueEntry, catalogue } from '../findings/catalogue.js';
import { detectionsOf, type Explanation, type Match } from '../findings/definition.js';
import { reasonsOf } from '../phrases/fact-text.js';
import type { Claim, Rule } from '../rule.js';
import { findMatches } from './matches.js';

// A claim gets its variants in two steps. First, either the finding's `detect` matches and each variant's `when` is tested
// (`claimsOfFinding`), or a variant's own `detect` matches (`claimsOfVariants`). Then the first true `refinesWhen` adds one more (`claimFor`).

/** A title shows this in place of a value that the run record lacks. */
const UNKNOWN_VALUE = '?';

function claimFor(definition: CatalogueEntry, match: Match, variants: readonly string[], explanation: Explanation): Claim {
  const { id } = definition;
  const [refinement] = Object.entries(definition.variants ?? {}).find(([, variant]) => variant.refinesWhen?.(match)) ?? [];
  const values = mapValues(definition.values ?? {}, (compute) => compute(match) || UNKNOWN_VALUE);
  const suspects = explanation.suspects?.(match) ?? match.suspects;
  const facts = explanation.facts?.(match) ?? reasonsOf(match.failures);
  const effects = explanation.explains?.(match) ?? [];
  const claim = makeClaim(id, {
    finding: { id, variants: [...variants, refinement], values },
    suspects,
    facts: uniq(facts.filter((line) => line !== undefined)),
    next: explanation.next?.(match),
    explains: [...match.failures, ...effects.filter(didNotPass)],
    attribution: explanation.attribution ?? (suspects.includes(wholeClusterSuspect) ? 'everything' : 'attributed'),
    rivals: explanation.rivals?.(match) ?? [],
    comparedWith: explanation.comparedWith ?? 'same-questions',
  });
  return { ...claim, restsOn: match.failures.map((judged) => judged.id) };
}

function claimsOfFinding(view: RunView, definition: CatalogueEntry): readonly Claim[] {
  const { detect, title, variants = {} } = definition;
  if (detect === undefined) return [];
  return findMatches(view, detect, title).map((match) => {
    const chosenVariants = pickBy(variants, (variant) => variant.when?.(match) === true);
    const explanation: Explanation = Object.assign({}, detect, ...Object.values(chosenVariants));
    return claimFor(definition, match, Object.keys(chosenVariants), explanation);
  });
}

const claimsOfVariants = (view: RunView, definition: CatalogueEntry): readonly Claim[] =>
  Object.entries(definition.variants ?? {}).flatMap(([name, { detect, title = definition.title }]) =>
    detect === undefined ? [] : findMatches(view, detect, title).map((match) => claimFor(definition, match, [name], detect)),
  );

export const definitionRules: readonly Rule[] = catalogue
  .filter((definition) => detectionsOf(definition).length > 0)
  .map((definition) => ({
    id: definition.id,
    propose: (view) => [...claimsOfFinding(view, definition), ...claimsOfVariants(view, definition)],
  }));
