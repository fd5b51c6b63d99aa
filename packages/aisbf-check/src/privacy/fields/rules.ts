import { pickBy } from 'es-toolkit';

/*
 * Two filters remove private data from a run. The tables in this folder say what each of them does with each field.
 * - `service`: alerts, traces and reports for another service, such as Slack. They may hold addresses, but no user's prompt or its answer.
 * - `export`: the file that `aisbf-check export` writes for a ticket. It holds no addresses and no text of a spec, and its other
 *   texts pass through an allowlist of words.
 */
export type Audience = 'service' | 'export';

/**
 * - `keep` copies the value with everything in it. Use it only for values that cannot hold a private text.
 * - `rewrite` makes the compiler demand a replacement where the filter uses the table.
 * - `drop` leaves the field out.
 */
type Rule = 'keep' | 'rewrite' | 'drop';

/** The rules for every field of `T`, including optional ones, so that a new field of `T` does not compile until it has a row. */
export type FieldRules<T, For extends Audience = Audience> = { readonly [Field in keyof T]-?: Readonly<Record<For, Rule>> };

// These rows apply the same rule for both audiences.
export const KEEP = { service: 'keep', export: 'keep' } as const;
export const REWRITE = { service: 'rewrite', export: 'rewrite' } as const;
export const DROP = { service: 'drop', export: 'drop' } as const;

/** The names of the fields that have the rule `Wanted` for one audience. */
type FieldsWith<Rules, For extends Audience, Wanted extends Rule> = {
  [Field in keyof Rules]: Rules[Field] extends Readonly<Record<For, Wanted>> ? Field : never;
}[keyof Rules];

/**
 * The last arguments of a filter: an object with a replacement for each of `Fields`, or nothing if no field is to be rewritten.
 * The replacement `undefined` leaves an optional field out.
 */
type Replacements<T, Fields extends PropertyKey> = [Fields] extends [never] ? [] : [{ readonly [Field in Fields]: T[Field & keyof T] }];

type Table = Readonly<Record<string, Partial<Readonly<Record<Audience, Rule>>>>>;

/** Returns the rule of a field, or undefined if the table does not know the field. */
export const ruleOf = (table: Table, field: string, audience: Audience): Rule | undefined =>
  Object.hasOwn(table, field) ? table[field]?.[audience] : undefined;

function createFilter<For extends Audience>(audience: For) {
  function filter<T extends object, Rules extends FieldRules<T, For>>(
    value: T,
    table: Rules,
    ...replacements: Replacements<T, FieldsWith<Rules, For, 'rewrite'>>
  ): Omit<T, FieldsWith<Rules, For, 'drop'>>;
  function filter(value: object, table: Table, replacements: object = {}): object {
    const filtered: Record<string, unknown> = {};
    // The loop goes over the table and not over the value, so that a field without a row is never copied.
    for (const field of Object.keys(table)) {
      const rule = ruleOf(table, field, audience);
      if (rule === 'drop') continue;
      const source = rule === 'keep' ? value : replacements;
      const result: unknown = Reflect.get(source, field);
      if (result !== undefined) filtered[field] = result;
    }
    return filtered;
  }
  return filter;
}

/**
 * Builds the copy of an object that another service may get. The fields come in the order of the table.
 * @example
 * const table = { status: KEEP, body: REWRITE, cookie: DROP };
 * forService({ status: 200, body: 'Erika', cookie: 'a' }, table, { body: '[text removed]' }) // { status: 200, body: '[text removed]' }
 */
export const forService = createFilter('service');

/** Builds the copy of an object that an export may hold, in the same way as `forService`. */
export const forExport = createFilter('export');

/** Puts the fields of a filtered object back into their original order. The first spread sets the order, and the second the values. */
export const inOrderOf = <T extends object>(original: object, filtered: T): T => ({
  ...pickBy({ ...original }, (_, field) => Object.hasOwn(filtered, field)),
  ...filtered,
});

/** Removes the fields without a row, such as those of a later version of this tool. It applies no rules, so even a `drop` field stays. */
export function withoutUnknownFields<T extends object>(value: T, table: Table): T {
  const unknownFields = Object.keys(value).filter((field) => !Object.hasOwn(table, field));
  if (unknownFields.length === 0) return value;
  const copy = { ...value };
  for (const field of unknownFields) Reflect.deleteProperty(copy, field);
  return copy;
}
