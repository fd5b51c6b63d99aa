import { compact } from 'es-toolkit';
import { type CatalogueEntry, definitionOf } from '../../diagnose/findings/catalogue.js';
import { formsOf, type Wording } from '../../diagnose/findings/definition.js';
import type { Symptom } from '../../model/finding.js';
import { SYMPTOM_WORDS } from '../../report/words.js';
import { firstSentence, NO_SYMPTOM, type Page } from './page.js';

/** The words that a page shows for placeholders. `{suspect}` is the component at fault, and `{rival}` is another possible explanation. */
const PLACEHOLDER_NAMES: Readonly<Record<string, string>> = {
  suspect: 'NAME',
  suspects: 'NAMES',
  quotedSuspects: '"NAME"',
  rival: 'OTHER',
  rivals: 'OTHERS',
};

/** Matches `{name}`, but not `${name}` or `%{name}`. */
const PLACEHOLDER = /(?<![$%])\{(\w+)\}/g;

/** Replaces a placeholder such as `{suspect}` with `NAME`, as in a help text, because a page has no run to take the value from. */
const withoutPlaceholders = (text: string): string =>
  text.replace(PLACEHOLDER, (_placeholder, name: string) => PLACEHOLDER_NAMES[name] ?? name.toUpperCase());

/** Returns the distinct values of a field across the variants of a finding, with the default value first. */
function valuesOf<Field extends Exclude<keyof Wording, 'likely' | 'adviceFits'>>(
  entry: CatalogueEntry,
  field: Field,
): readonly Wording[Field][] {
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

/** Renders the first checks and likely causes from the definition of a finding. */
function renderAdvice(entry: CatalogueEntry): string {
  // A text may have a singular and a plural form. The page shows the first form.
  const firstForms = valuesOf(entry, 'firstCheck').map((text) => formsOf(text)[0] ?? '');
  const checks = [...new Set(firstForms.map(withoutPlaceholders))];
  const causes = compact(entry.likely ?? []).map(({ cause, check }) => `- ${withoutPlaceholders(`${cause}: ${check}`)}`);
  return [
    '## First check',
    checks.length === 1 ? checks[0] : checks.map((check) => `- ${check}`).join('\n'),
    ...(causes.length === 0 ? [] : ['## Likely causes', causes.join('\n')]),
  ].join('\n\n');
}

/** Builds the `explain` page of a finding from its definition and its Markdown body. */
export function findingPage(id: string, body: string): Page {
  const entry = definitionOf(id);
  // The advice of all variants can fill a screen, and a page with steps of its own does not need it.
  const inserted = body.includes('\n## Confirm\n') ? renderFacts(entry) : `${renderFacts(entry)}\n\n${renderAdvice(entry)}`;
  return {
    id,
    kind: 'finding',
    summary: firstSentence(body),
    symptom: symptomWords(entry.symptom),
    layer: entry.layer ?? 'none',
    // The first blank line is the one after the title.
    text: body.replace('\n\n', () => `\n\n${inserted}\n\n`),
  };
}
