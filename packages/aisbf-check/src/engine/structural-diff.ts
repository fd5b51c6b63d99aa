import stringify from 'fast-json-stable-stringify';
import { isJsonList, isJsonObject } from '../model/json-value.js';
import type { Json } from '../model/test-result.js';

const MAX_LINES = 8;
const MAX_CHARS = 120;

const formatValue = (value: Json): string => {
  const text = stringify(value);
  return text.length > MAX_CHARS ? `${text.slice(0, MAX_CHARS)}…` : text;
};

const ROOT_PATH = '';

const labelOf = (path: string): string => (path === ROOT_PATH ? '' : `${path}: `);

const joinPath = (path: string, key: string): string => (path === '' ? key : `${path}.${key}`);

/** Compares 2 unequal lists as sets. If they hold the same values, it reports that only order or repetitions differ. */
function diffLists(path: string, from: readonly Json[], to: readonly Json[]): readonly string[] {
  const toItems = new Set(to.map((value) => stringify(value)));
  const fromItems = new Set(from.map((value) => stringify(value)));
  const prefix = labelOf(path);
  const missing = from.filter((value) => !toItems.has(stringify(value))).map((value) => `- ${prefix}${formatValue(value)}`);
  const added = to.filter((value) => !fromItems.has(stringify(value))).map((value) => `+ ${prefix}${formatValue(value)}`);
  const lines = [...missing, ...added];
  return lines.length > 0 ? lines : [`~ ${prefix}same values, other order or number`];
}

function diffValues(path: string, from: Json, to: Json): readonly string[] {
  if (stringify(from) === stringify(to)) return [];
  if (isJsonList(from) && isJsonList(to)) return diffLists(path, from, to);
  if (!isJsonObject(from) || !isJsonObject(to)) return [`~ ${labelOf(path)}${formatValue(from)} -> ${formatValue(to)}`];
  const keys = [...new Set([...Object.keys(from), ...Object.keys(to)])].toSorted();
  return keys.flatMap((key) => {
    const [before, after] = [from[key], to[key]];
    const keyPath = joinPath(path, key);
    if (before === undefined) return after === undefined ? [] : [`+ ${keyPath}: ${formatValue(after)}`];
    return after === undefined ? [`- ${keyPath}: ${formatValue(before)}`] : diffValues(keyPath, before, after);
  });
}

/** Lists the differences from `from` to `to`: `-` missing, `+` added, `~` changed. Long lists end with a count of the omitted lines. */
export function structuralDiff(from: Json, to: Json): readonly string[] {
  const lines = diffValues(ROOT_PATH, from, to);
  return lines.length <= MAX_LINES ? lines : [...lines.slice(0, MAX_LINES), `… and ${lines.length - MAX_LINES} more`];
}

/** Whether `whole` has every key and every list item of `part`, at any depth. */
export function containsAll(whole: Json | undefined, part: Json): boolean {
  if (isJsonList(part)) {
    if (whole === undefined || !isJsonList(whole)) return false;
    const items = new Set(whole.map((value) => stringify(value)));
    return part.every((value) => items.has(stringify(value)));
  }
  if (!isJsonObject(part)) return whole === part;
  if (!isJsonObject(whole)) return false;
  return Object.entries(part).every(([key, value]) => containsAll(whole[key], value));
}
