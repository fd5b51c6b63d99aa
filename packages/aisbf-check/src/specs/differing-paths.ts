import { isEqual, union, uniq, uniqBy, zip } from 'es-toolkit';
import { applyExpression } from '../engine/jmespath.js';
import { structuralDiff } from '../engine/structural-diff.js';
import { isJsonList, isJsonObject } from '../model/json-value.js';
import { WHOLE_BODY } from '../model/spec.js';
import type { Json } from '../model/test-result.js';

const EACH_ITEM = null;

/** The keys that lead into a value. `data[].id` is `['data', EACH_ITEM, 'id']`. */
type Path = readonly (string | typeof EACH_ITEM)[];

/** A place at which two values differ. A side is undefined if it lacks the field. */
export interface PathDifference {
  readonly path: Path;
  readonly from: Json | undefined;
  readonly to: Json | undefined;
}

const keyText = (key: string): string => (/^[a-z_]\w*$/i.test(key) ? key : JSON.stringify(key));

export function pathText({ path }: PathDifference): string {
  const steps = path.map((key) => (key === EACH_ITEM ? '[]' : `.${keyText(key)}`));
  return steps.join('').replace(/^\./, '');
}

const TIME_AS_TEXT = /^(\d{4}-\d\d-\d\d[T ]|\w{3}, \d\d \w{3} \d{4} )\d\d:\d\d/;
/** This matches a Unix time after 2001, in any unit from seconds to nanoseconds. */
const UNIX_TIME = /^[1-4]\d{9}(\d{3}){0,3}(\.\d+)?$/;
const NAME_OF_TIME = /(created|updated|modified|time|timestamp|_at|[a-z]At)$/;
/** This share of a Unix time is about two days. */
const MAX_RELATIVE_GAP = 1e-4;

export function isTimestamp(difference: PathDifference): boolean {
  const { from, to } = difference;
  if (typeof from === 'object' || typeof to === 'object') return false;
  const bothMatch = (pattern: RegExp): boolean => pattern.test(String(from)) && pattern.test(String(to));
  if (bothMatch(TIME_AS_TEXT)) return true;
  if (/uptime\w*$/i.test(pathText(difference))) return bothMatch(/^\d/);
  // A size or a quota can be as large as a Unix time.
  const areClose = Math.abs(Number(from) / Number(to) - 1) < MAX_RELATIVE_GAP;
  return bothMatch(UNIX_TIME) && (areClose || NAME_OF_TIME.test(pathText(difference)));
}

function fieldOf(value: Json, key: string): Json | undefined {
  return isJsonObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;
}

const idsIn = (items: readonly Json[]): readonly Json[] => items.flatMap((item) => fieldOf(item, 'id') ?? []);

const sortedTexts = (items: readonly Json[]): readonly string[] => items.map((item) => JSON.stringify(item)).toSorted();

/** Items are compared by position only if both lists seem to hold the same things in the same order. */
function differencesOfLists(from: readonly Json[], to: readonly Json[], path: Path): readonly PathDifference[] {
  if (!isEqual(idsIn(from), idsIn(to))) return [{ path: [...path, EACH_ITEM, 'id'], from: idsIn(from), to: idsIn(to) }];
  const asWhole = [{ path, from, to }];
  if (from.length !== to.length || isEqual(sortedTexts(from), sortedTexts(to))) return asWhole;
  const ofItems = zip(from, to).flatMap(([before, after]) => differencesBetween(before, after, [...path, EACH_ITEM]));
  return from.every(isJsonObject) || ofItems.every(isTimestamp) ? ofItems : asWhole;
}

export function differencesBetween(from: Json | undefined, to: Json | undefined, path: Path = []): readonly PathDifference[] {
  if (isEqual(from, to)) return [];
  if (isJsonList(from) && isJsonList(to)) return differencesOfLists(from, to, path);
  if (!isJsonObject(from) || !isJsonObject(to)) return [{ path, from, to }];
  const keys = union(Object.keys(from), Object.keys(to));
  return keys.flatMap((key) => differencesBetween(fieldOf(from, key), fieldOf(to, key), [...path, key]));
}

function linesOf(difference: PathDifference): readonly string[] {
  const { path, from, to } = difference;
  if (path.length === 0) return structuralDiff(from ?? null, to ?? null);
  const labelled = (value: Json | undefined): Json => (value === undefined ? {} : { [pathText(difference)]: value });
  return structuralDiff(labelled(from), labelled(to));
}

const MAX_PATHS = 8;

/** Names each path once, with its first pair of values. Timestamps come last, because they would hide what matters. */
export function describeDifferences(differences: readonly PathDifference[]): string {
  const distinct = uniqBy(differences, pathText).toSorted((a, b) => Number(isTimestamp(a)) - Number(isTimestamp(b)));
  const shown = distinct.slice(0, MAX_PATHS).flatMap(linesOf).join('; ');
  return distinct.length > MAX_PATHS ? `${shown}; … and ${distinct.length - MAX_PATHS} more` : shown;
}

const BLANK = "''";

/** JMESPath cannot remove a field, so the expression overwrites it. */
function blanking(subject: string, paths: readonly Path[]): string {
  if (paths.some((path) => path.every((key) => key === EACH_ITEM))) return BLANK;
  const pathsBelow = (key: Path[number]): readonly Path[] => paths.filter(([first]) => first === key).map((path) => path.slice(1));
  const keys = uniq(paths.flatMap(([first]) => first ?? []));
  const prefix = subject === '@' ? '' : `${subject}.`;
  if (keys.length === 0) return `${subject}[*].${blanking('@', pathsBelow(EACH_ITEM))}`;
  const fields = keys.map((key) => `${keyText(key)}: ${blanking(keyText(key), pathsBelow(key))}`);
  return `${prefix}merge(@, {${fields.join(', ')}})`;
}

/** Extends an expression so that it ignores these differences. Returns undefined unless the values then agree, and something is left. */
export function expressionWithout(expression: string, differences: readonly PathDifference[], values: readonly Json[]): string | undefined {
  const paths = uniqBy(differences, pathText).map(({ path }) => path);
  // A list with other items is what the spec is there to find.
  const hasOtherItems = differences.some(({ from }) => isJsonList(from));
  if (hasOtherItems || paths.length > MAX_PATHS) return undefined;
  const filter = blanking('@', paths);
  const results = values.map((value) => applyExpression(filter, value));
  const agree = results.every((result) => 'value' in result && isEqual(result, results[0]));
  if (filter === BLANK || !agree) return undefined;
  return expression === WHOLE_BODY ? filter : `${expression} | ${filter}`;
}
