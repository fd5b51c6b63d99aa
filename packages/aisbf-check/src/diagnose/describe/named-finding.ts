import type { Placeholders } from '../findings/catalogue.js';

export type FindingId = keyof Placeholders;

type Varied<Variant> = Variant extends 'usual' ? { readonly variant?: undefined } : { readonly variant: Variant };

type Valued<Names extends string> = [Names] extends [never]
  ? { readonly values?: undefined }
  : { readonly values: Readonly<Record<Names, string | number>> };

type VariantsOf<Id extends FindingId> = {
  [Variant in keyof Placeholders[Id]]: { readonly id: Id } & Varied<Variant> &
    Valued<Placeholders[Id][Variant] extends string ? Placeholders[Id][Variant] : never>;
}[keyof Placeholders[Id]];

/**
 * Which finding it is: its id, the variant of its page where the circumstances ask for one, and a value for each placeholder. Where the id is
 * one of several that have variants, write `variant: undefined` for none: the compiler tells them apart by what is written only.
 */
export type NamedFinding = { [Id in FindingId]: VariantsOf<Id> }[FindingId];

/** A finding that its page names by `when`: the data of a result fill its placeholders. */
export interface PageName {
  readonly page: { readonly id: FindingId; readonly variants: readonly string[] };
  readonly data: Readonly<Record<string, string>>;
}
