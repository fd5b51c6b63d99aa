import type { FindingId, KnownDefinition } from '../findings/catalogue.js';

// These types read the placeholders from the texts of each finding, so that the compiler demands a value for each of them.

type FormsOf<Text> = Text extends string ? Text : Text[keyof Text];

type PlaceholdersIn<Text> = Text extends `${string}{${infer Name}}${infer Rest}` ? Name | PlaceholdersIn<Rest> : never;

type LikelyTextsOf<Wording> = Wording extends { readonly likely: readonly (infer Cause)[] } ? Cause[keyof Cause] : never;

/** The title, the likely causes and the first check that a variant ends up with. */
type TextsOf<Definition extends KnownDefinition, Variant> =
  | (Variant extends { readonly title: infer Title } ? Title : Definition['title'])
  | LikelyTextsOf<Variant extends { readonly title: unknown } | { readonly likely: unknown } ? Variant : Definition>
  | (Variant extends { readonly firstCheck: infer FirstCheck } ? FirstCheck : Definition['firstCheck']);

type ValuesFor<Texts, Names extends string = Exclude<PlaceholdersIn<FormsOf<Texts>>, 'suspect' | 'suspects'>> = [Names] extends [never]
  ? { readonly values?: undefined }
  : { readonly values: Readonly<Record<Names, string | number>> };

type VariantsOf<Definition> = Definition extends { readonly variants: infer Variants } ? Variants : Record<never, never>;

type Named<Definition extends KnownDefinition, Variants = VariantsOf<Definition>> = {
  readonly id: Definition['id'];
  /** A second variant, which is applied after the first. Rules choose it by the error that the failing component returned. */
  readonly refinement?: keyof Variants | undefined;
} & (
  | ({ readonly variant?: undefined } & ValuesFor<TextsOf<Definition, unknown>>)
  | { [Name in keyof Variants]: { readonly variant: Name } & ValuesFor<TextsOf<Definition, Variants[Name]>> }[keyof Variants]
);

/**
 * How a rule names a finding: its id, a variant where the circumstances call for one, and a value for each placeholder. If the id is one of
 * several that have variants, write `variant: undefined` for none, because the compiler tells them apart only by the keys that are written.
 */
export type NamedFinding = { [Definition in KnownDefinition as Definition['id']]: Named<Definition> }[FindingId];

/** A finding whose variants and values were computed from a match. Names that are no variant of the finding change nothing. */
export interface MatchedFinding {
  readonly id: FindingId;
  readonly variants: readonly (string | undefined)[];
  readonly values: Readonly<Record<string, string>>;
}
