import { uniq } from 'es-toolkit';
import type { DataField } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import { plural } from '../../model/plural.js';
import type { Json } from '../../model/test-result.js';
import { joinAllNames } from './suspect-names.js';

/** An older record may lack a value. These helpers then return undefined, and `factIfDefined` drops the whole line. */

type Source = DataField | ((judged: JudgedCase) => Json | undefined);

type Cases = JudgedCase | readonly JudgedCase[];

export const factIfDefined = (parts: TemplateStringsArray, ...values: readonly (string | number | undefined)[]): string | undefined =>
  values.includes(undefined) ? undefined : String.raw({ raw: parts }, ...values);

export const factIf = (condition: boolean, line: string | undefined): string | undefined => (condition ? line : undefined);

/** For a finding whose evidence is the comparison of the responses, which every report shows. */
export const noFacts = (): readonly string[] => [];

export const firstDistinctLines = (limit: number, lines: readonly (string | undefined)[]): readonly string[] =>
  uniq(lines.filter((line) => line !== undefined)).slice(0, limit);

function valuesIn(cases: Cases, source: Source): readonly Json[] {
  const read = (judged: JudgedCase) => (typeof source === 'string' ? judged.result.data[source] : source(judged));
  return [cases].flat().flatMap((judged) => read(judged) ?? []);
}

/** Flattens lists. Each entry of a map becomes `key (values)`. */
function itemsOf(value: Json): readonly string[] {
  if (isJsonList(value)) return value.flatMap(itemsOf);
  return isJsonObject(value) ? Object.entries(value).map(([key, inner]) => `${key} (${itemsOf(inner).join(', ')})`) : [String(value)];
}

export const distinctValues = (cases: Cases, source: Source): readonly string[] => uniq(itemsOf(valuesIn(cases, source)));

/** The distinct values: `a, b, c`. */
export function joinDistinct(cases: Cases, source: Source, separator = ', '): string | undefined {
  const values = distinctValues(cases, source);
  return values.length === 0 ? undefined : values.join(separator);
}

/** The distinct values: `a, b and c`. */
export const joinDistinctWithAnd = (cases: Cases, source: Source): string | undefined =>
  joinAllNames(distinctValues(cases, source)) || undefined;

export const firstValue = (cases: Cases, source: Source): string | undefined => distinctValues(cases, source)[0];

export function highestValue(cases: Cases, source: Source): number | undefined {
  const values = valuesIn(cases, source);
  return values.length === 0 ? undefined : values.reduce<number>((most, value) => Math.max(most, Number(value)), 0);
}

export function lowestValue(cases: Cases, source: Source): string | undefined {
  const values = valuesIn(cases, source);
  return values.length === 0 ? undefined : String(Math.min(...values.map(Number)));
}

/** The highest value with its unit: `3 keys`. */
export function highestWithUnit(cases: Cases, source: Source, noun: string): string | undefined {
  const value = highestValue(cases, source);
  return value === undefined ? undefined : plural(value, noun);
}

export function highestInSeconds(cases: Cases, source: Source, digits?: number): string | undefined {
  const ms = highestValue(cases, source);
  if (ms === undefined) return undefined;
  return digits === undefined ? String(ms / 1000) : (ms / 1000).toFixed(digits);
}

/** The length of a list, with a noun if one is given: `3 requests`. Undefined for an empty list. */
export function countText(items: readonly unknown[], noun?: string): string | undefined {
  if (items.length === 0) return undefined;
  return noun === undefined ? String(items.length) : plural(items.length, noun);
}

export const nodeNames = (cases: Cases): string | undefined => joinDistinctWithAnd(cases, ({ test }) => test.node);

export const identityNames = (cases: Cases): string | undefined => joinDistinctWithAnd(cases, ({ test }) => test.identity);

export const reasonsOf = (cases: readonly JudgedCase[]): readonly string[] => uniq(cases.map(({ result }) => result.reason));

/** Supplies a `{placeholder}` in the texts of a finding. */
export const listFromFailures =
  (source: Source) =>
  ({ failures }: { readonly failures: readonly JudgedCase[] }): string | undefined =>
    joinDistinct(failures, source);
