import { type CatalogueEntry, definitionOf } from '../../diagnose/findings/catalogue.js';
import type { Wording } from '../../diagnose/findings/definition.js';
import type { Symptom } from '../../model/finding.js';
import { SYMPTOM_WORDS } from '../../report/words.js';
import { firstSentence, NO_SYMPTOM, type Page } from './page.js';

/** Returns the distinct values of a field across the variants of a finding, with the default value first. */
function valuesOf<Field extends 'layer' | 'fix' | 'symptom'>(entry: CatalogueEntry, field: Field): readonly Wording[Field][] {
  const variants = Object.values<Partial<Wording>>(entry.variants ?? {});
  const overrides = variants.flatMap((variant) => variant[field] ?? []);
  return [...new Set([entry[field], ...overrides])];
}

const symptomWords = (symptom: Symptom | null): string => (symptom === null ? NO_SYMPTOM : SYMPTOM_WORDS[symptom]);

function alternativesOf(entry: CatalogueEntry, field: 'layer' | 'fix'): string {
  const values = valuesOf(entry, field);
  return values.map((value) => value ?? (values.length === 1 ? 'none' : 'unknown')).join(' or ');
}

const renderFacts = (entry: CatalogueEntry): string =>
  [
    `Symptom: ${valuesOf(entry, 'symptom').map(symptomWords).join(', or ')}`,
    `layer: ${alternativesOf(entry, 'layer')}`,
    `fix: ${alternativesOf(entry, 'fix')}`,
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
