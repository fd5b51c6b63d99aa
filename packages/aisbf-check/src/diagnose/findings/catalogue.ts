import type { FindingDefinition } from './definition.js';
import * as definitions from './definitions.js';

/** The union of the literal types of all definitions. The compiler derives the ids, variant names and placeholders from this type. */
export type KnownDefinition = (typeof definitions)[keyof typeof definitions];

export type FindingId = KnownDefinition['id'];

/** A definition in which every finding id is checked by the compiler. */
export interface CatalogueEntry extends FindingDefinition {
  readonly id: FindingId;
  readonly outranks?: readonly FindingId[];
}

/** All findings, sorted by id. If 2 claims are equally strong, the diagnosis prefers the one that comes first here. */
export const catalogue: readonly CatalogueEntry[] = Object.values(definitions).toSorted((a, b) => (a.id < b.id ? -1 : 1));

const byId = new Map<string, CatalogueEntry>(catalogue.map((definition) => [definition.id, definition]));

export const findDefinition = (id: string): CatalogueEntry | undefined => byId.get(id);

export function definitionOf(id: string): CatalogueEntry {
  const definition = findDefinition(id);
  if (definition !== undefined) return definition;
  throw new Error(`Failed to describe the finding ${id}: it has no definition. Please add one, or correct the id.`);
}
