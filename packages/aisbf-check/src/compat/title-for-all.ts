import { findDefinition } from '../diagnose/findings/catalogue.js';
import { formsOf, PLACEHOLDER } from '../diagnose/findings/definition.js';

/** What stands for names that differ from cluster to cluster: they are those of nodes. */
const GENERAL: Readonly<Record<string, string>> = { suspect: 'a node', node: 'a node', suspects: 'nodes' };

type Values = Readonly<Record<string, string>>;

/** The titles that a finding can have, with those of its variants. */
function templatesOf(id: string): readonly string[] {
  const entry = findDefinition(id);
  if (entry === undefined) return [];
  return [entry.title, ...Object.values(entry.variants ?? {}).flatMap(({ title }) => title ?? [])].flatMap(formsOf);
}

function valuesBy(template: string, title: string): Values | undefined {
  const names: string[] = [];
  const parts = template.split(PLACEHOLDER).map((part, at) => {
    if (at % 2 === 0) return part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
    names.push(part);
    return '(.+)';
  });
  const match = new RegExp(`^${parts.join('')}$`).exec(title);
  return match === null ? undefined : Object.fromEntries(names.map((name, at) => [name, match[at + 1] ?? '']));
}

/** Returns the values that a title has for the placeholders of its definition: `{ suspect: 'n3' }`. */
export function titleValues(id: string, title: string): Values | undefined {
  for (const template of templatesOf(id)) {
    const values = valuesBy(template, title);
    if (values !== undefined) return values;
  }
  return undefined;
}

/**
 * One title for the same finding in several clusters. Nodes have names of their own in each of them: `n3 does not respond` and `west does not
 * respond` are `A node does not respond`.
 */
export function titleForAll(id: string, titles: readonly string[]): string {
  const [first = id] = titles;
  if (titles.every((title) => title === first)) return first;
  const template = templatesOf(id).find((one) => titles.some((title) => valuesBy(one, title) !== undefined));
  if (template === undefined) return first;
  const all = titles.map((title) => titleValues(id, title) ?? {});
  // `node {suspect}` is a node as a whole where it has no common name.
  return template.replace(/(?:\bnodes? )?\{(\w+)\}/g, (written: string, name: string, at: number) => {
    const [value, ...others] = new Set(all.map((values) => values[name]));
    if (value !== undefined && others.length === 0) return written.replace(PLACEHOLDER, () => value);
    const general = GENERAL[name] ?? '…';
    return at === 0 ? general.charAt(0).toUpperCase() + general.slice(1) : general;
  });
}
