import { compact } from 'es-toolkit';
import type { Finding, Suspect } from '../../model/finding.js';
import { definitionOf } from '../findings/catalogue.js';
import { PLACEHOLDER, type Text, type Variant, type Wording } from '../findings/definition.js';
import { joinAllNames, joinNamesShort, suspectNames } from '../phrases/suspect-names.js';
import type { ChosenWording } from '../rule.js';
import { type NamedFinding, wordingOf } from './named-finding.js';

export type Description = Pick<Finding, 'id' | 'title' | 'severity' | 'symptom' | 'layer' | 'fix' | 'likely' | 'firstCheck'>;

type Values = Readonly<Record<string, string | number>>;

function formFor(text: Text, suspects: readonly Suspect[]): string {
  if (typeof text === 'string') return text;
  if (suspects.some(({ factor }) => factor === 'everything')) return text.all ?? text.one;
  const hasSeveral = suspectNames(suspects).length > 1;
  return hasSeveral ? (text.several ?? text.one) : text.one;
}

const fill = (text: string, values: Values): string =>
  text.replace(PLACEHOLDER, (placeholder, name: string) => String(values[name] ?? placeholder));

/** In the template of a title, "every node" is a placeholder that keeps its words unless the run saw fewer nodes. */
function limitedTo(nodes: readonly string[] | undefined, template: string): string {
  if (nodes === undefined) return template;
  const names = joinNamesShort(nodes);
  const phrases: Readonly<Record<string, string>> = {
    'Every node': nodes.length === 1 ? names : `Each of ${names}`,
    'every node': names,
    'every node and provider': `${names} with every provider`,
  };
  return template.replace(/every node( and provider)?/i, (phrase) => phrases[phrase] ?? phrase);
}

/** A later variant overrides an earlier variant. */
function variantsOf(named: NamedFinding | ChosenWording): readonly (Variant | undefined)[] {
  return wordingOf(named).variants.map((name) => (name === undefined ? undefined : definitionOf(named.id).variants?.[name]));
}

export const adviceFitsOf = (named: NamedFinding | ChosenWording): Wording['adviceFits'] =>
  [definitionOf(named.id), ...variantsOf(named)].findLast((wording) => wording?.adviceFits !== undefined)?.adviceFits;

/** True if the first check is one for any failure of the component, which should give way to anything that the run knows. */
export const hasStockAdvice = (named: ChosenWording): boolean =>
  [definitionOf(named.id), ...variantsOf(named)].findLast((wording) => wording?.firstCheck !== undefined)?.isStockAdvice === true;

export const hasMainTitle = (named: ChosenWording): boolean => variantsOf(named).every((variant) => variant?.title === undefined);

/** True if that text has a form for several suspects. */
export function hasPlural(named: ChosenWording, field: 'title' | 'firstCheck'): boolean {
  const { [field]: text }: Wording = Object.assign({}, definitionOf(named.id), ...variantsOf(named));
  return typeof text !== 'string' && text.several !== undefined;
}

/**
 * Builds the texts of a finding from its definition and the chosen variants, which override parts of that definition.
 * The title names at most 3 suspects (components that may be at fault). The first troubleshooting step, `firstCheck`, names all.
 */
export function describeFinding(named: NamedFinding | ChosenWording, suspects: readonly Suspect[]): Description {
  const { id, values } = named;
  const definition = definitionOf(id);
  const variants = variantsOf(named);
  const { title, severity, symptom, layer, fix, firstCheck }: Wording = Object.assign({}, definition, ...variants);
  // Likely causes belong to one title, so a variant that changes the title does not inherit them.
  const { likely } = variants.findLast((variant) => variant?.title !== undefined || variant?.likely !== undefined) ?? definition;
  const names = suspectNames(suspects);
  const [shortList, fullList] = [joinNamesShort(names), joinAllNames(names)];
  const quotedSuspects = joinNamesShort(names.map((name) => `"${name}"`));
  const fillInFull = (text: string): string => fill(text, { ...values, suspect: fullList, suspects: fullList });
  const causes = compact(likely ?? []).map(({ cause, check }) => ({ cause: fillInFull(cause), check: fillInFull(check) }));
  return {
    id,
    title: fill(limitedTo(wordingOf(named).onlyOn, formFor(title, suspects)), {
      ...values,
      suspect: shortList,
      suspects: shortList,
      quotedSuspects,
    }),
    severity,
    symptom,
    layer,
    fix,
    ...(causes.length > 0 && { likely: causes }),
    firstCheck: fillInFull(formFor(firstCheck, suspects)),
  };
}
