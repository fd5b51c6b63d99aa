import type { FindingId, KnownDefinition } from '../findings/catalogue.js';
import type { ChosenWording } from '../rule.js';

// These types extract the placeholders from each definition, so that the compiler demands a value for each.

/** A text is a string, or an object with one string for each grammatical form. This is the union of those strings. */
type FormsOf<Text> = Text extends string ? Text : Text[keyof Text];

/** The names in braces: `'{a} and {b}'` gives `'a' | 'b'`. */
type PlaceholdersIn<Text> = Text extends `${string}{${infer Name}}${infer Rest}` ? Name | PlaceholdersIn<Rest> : never;

type LikelyTextsOf<Wording> = Wording extends { readonly likely: readonly (infer Cause)[] } ? Cause[keyof Cause] : never;

/** The title, likely causes and first troubleshooting step after a variant is applied. A variant with its own title inherits no causes. */
type TextsOf<Definition extends KnownDefinition, Variant> =
  | (Variant extends { readonly title: infer Title } ? Title : Definition['title'])
  | LikelyTextsOf<Variant extends { readonly title: unknown } | { readonly likely: unknown } ? Variant : Definition>
  | (Variant extends { readonly firstCheck: infer FirstCheck } ? FirstCheck : Definition['firstCheck']);

/** Requires `values` if the texts have placeholders. Those for the suspects need no value, because they are filled in automatically. */
type ValuesFor<Texts, Names extends string = Exclude<PlaceholdersIn<FormsOf<Texts>>, 'suspect' | 'suspects' | 'quotedSuspects'>> = [
  Names,
] extends [never]
  ? { readonly values?: undefined }
  : { readonly values: Readonly<Record<Names, string | number>> };

type VariantsOf<Definition> = Definition extends { readonly variants: infer Variants } ? Variants : Record<never, never>;

/** The valid ways to refer to one finding: without a variant, or with one of its variants. */
type Named<Definition extends KnownDefinition, Variants = VariantsOf<Definition>> = {
  readonly id: Definition['id'];
  /** A second variant, which is applied after the first. Rules choose it by the error that the failing component returned. */
  readonly refinement?: keyof Variants | undefined;
} & (
  | ({ readonly variant?: undefined } & ValuesFor<TextsOf<Definition, unknown>>)
  | { [Name in keyof Variants]: { readonly variant: Name } & ValuesFor<TextsOf<Definition, Variants[Name]>> }[keyof Variants]
);

/**
 * How a diagnosis rule refers to a finding: its id, an optional variant, and a value for each placeholder.
 * If the id is a union of findings that have variants, write `variant: undefined` instead of omitting the key. The compiler needs that key
 * to narrow the union.
 */
export type NamedFinding = { [Definition in KnownDefinition as Definition['id']]: Named<Definition> }[FindingId];

/** A finding whose variants and values were computed at run time, so the compiler cannot check them. Unknown variant names are ignored. */
export interface MatchedFinding extends ChosenWording {
  readonly id: FindingId;
}

export const wordingOf = (named: NamedFinding | ChosenWording): ChosenWording =>
  'variants' in named ? named : { id: named.id, variants: [named.variant, named.refinement], values: named.values ?? {} };
