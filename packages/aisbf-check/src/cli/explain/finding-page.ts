import { type CatalogueEntry, definitionOf } from '../../diagnose/findings/catalogue.js';
import type { Wording } from '../../diagnose/findings/definition.js';
import type { Symptom } from '../../model/finding.js';
import { SYMPTOM_WORDS } from '../../report/words.js';
import { firstSentence, NO_SYMPTOM, type Page } from './page.js';

/** Returns the distinct values of a field across the variants of a finding, with the default value first. */
function valuesOf<Field extends 'layer' | 'fix'>(entry: CatalogueEntry, field: Field): readonly Wording[Field][] {
  const variants = Object.values<Partial<Wording>>(entry.variants ?? {});
  const overrides = variants.flatMap((variant) => variant[field] ?? []);
  return [...new Set([entry[field], ...overrides])];
}

const symptomWords = (symptom: Symptom | null): string => (symptom === null ? NO_SYMPTOM : SYMPTOM_WORDS[symptom]);

const renderFacts = (entry: CatalogueEntry): string =>
  [
    `Symptom: ${symptomWords(entry.symptom)}`,
    `layer: ${valuesOf(entry, 'layer').join(' or ') || 'none'}`,
    `fix: ${valuesOf(entry, 'fix').join(' or ') || 'none'}`,
    `severity: ${entry.severity}`,
  ].join(' · ');

/** Builds the `explain` page of a finding from its definition and its Markdown body. */
export function findingPage(id: string, body: string): Page {
  const entry = definitionOf(id);
  return {
    id,
    kind: 'finding',
    summary: firstSentence(body),
    symptom: symptomWords(entry.symptom),
    layer: entry.layer ?? 'none',
    // The first blank line is the one after the title.
    text: body.replace('\n\n', () => `\n\n${renderFacts(entry)}\n\n`),
  };
}
