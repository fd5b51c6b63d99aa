import { escapeRegExp } from 'es-toolkit';
import { findDefinition } from './catalogue.js';
import { formsOf, PLACEHOLDER } from './definition.js';

/** The words for a placeholder whose value differs between the clusters. */
const GENERIC_WORDS: Readonly<Record<string, string>> = { suspect: 'a node', node: 'a node', suspects: 'nodes' };

type Values = Readonly<Record<string, string>>;

function templatesOf(findingId: string): readonly string[] {
  const definition = findDefinition(findingId);
  if (definition === undefined) return [];
  const variantTitles = Object.values(definition.variants ?? {}).flatMap(({ title }) => title ?? []);
  return [definition.title, ...variantTitles].flatMap(formsOf);
}

/** Returns the values that turn the template into the title, or undefined if the title does not fit the template. */
function matchTemplate(template: string, title: string): Values | undefined {
  // The pieces alternate between literal text and the name of a placeholder.
  const pieces = template.split(PLACEHOLDER);
  const names = pieces.filter((_, index) => index % 2 === 1);
  const pattern = pieces.map((piece, index) => (index % 2 === 1 ? '(.+)' : escapeRegExp(piece))).join('');
  const match = new RegExp(`^${pattern}$`).exec(title);
  return match === null ? undefined : Object.fromEntries(names.map((name, index) => [name, match[index + 1] ?? '']));
}

/** Returns the values that a title has for the placeholders of its definition: `{ suspect: 'n3' }`. */
export function titleValues(id: string, title: string): Values | undefined {
  for (const template of templatesOf(id)) {
    const values = matchTemplate(template, title);
    if (values !== undefined) return values;
  }
  return undefined;
}

/**
 * Returns one title for the same finding in several clusters. Values that differ become generic words: `n3 does not respond` and
 * `west does not respond` give `A node does not respond`.
 */
export function titleForAll(id: string, titles: readonly string[]): string {
  const [first = id] = titles;
  if (titles.every((title) => title === first)) return first;
  const template = templatesOf(id).find((candidate) => titles.some((title) => matchTemplate(candidate, title) !== undefined));
  if (template === undefined) return first;
  const valuesOfTitles = titles.map((title) => titleValues(id, title) ?? {});
  // The pattern includes a preceding "node", so that `node {suspect}` becomes `a node` and not `node a node`.
  const placeholderWithNoun = /(?:\bnodes? )?\{(\w+)\}/g;
  return template.replace(placeholderWithNoun, (matched: string, name: string, offset: number) => {
    const [value, ...otherValues] = new Set(valuesOfTitles.map((values) => values[name]));
    const isSameInAllTitles = value !== undefined && otherValues.length === 0;
    if (isSameInAllTitles) return matched.replace(PLACEHOLDER, () => value);
    const generic = GENERIC_WORDS[name] ?? '…';
    return offset === 0 ? generic.charAt(0).toUpperCase() + generic.slice(1) : generic;
  });
}
