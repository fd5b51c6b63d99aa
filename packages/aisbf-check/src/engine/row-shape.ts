import stringify from 'fast-json-stable-stringify';
import { isJsonList } from '../model/json-value.js';
import type { Row } from '../model/observation.js';
import type { Json } from '../model/test-result.js';

/** Converts all scalars to text, because SQL types differ from JSON types: a count may arrive as text, and a flag as 1. */
function normalize(value: Json): Json {
  if (value === null) return null;
  if (isJsonList(value)) return value.map(normalize);
  if (typeof value === 'object') return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, normalize(inner)]));
  if (typeof value === 'boolean') return value ? '1' : '0';
  return String(value);
}

const isScalar = (value: Json): boolean => value === null || typeof value !== 'object';

const normalizeAndSort = (values: readonly Json[]): Json =>
  values.map(normalize).toSorted((a, b) => (stringify(a) < stringify(b) ? -1 : 1));

/**
 * Converts a JSON value and SQL rows to the same shape, so that they can be compared. A list of scalars corresponds to a single column, and
 * a scalar to the single column of a single row. The order of rows is ignored.
 */
export function alignWithRows(value: Json, rows: readonly Row[]): { readonly value: Json; readonly rows: Json } {
  const isSingleColumn = rows.every((row) => Object.keys(row).length === 1);
  const firstColumn = rows.map((row) => Object.values(row)[0] ?? null);
  if (isJsonList(value)) {
    const comparableRows = isSingleColumn && value.every(isScalar) ? firstColumn : rows;
    return { value: normalizeAndSort(value), rows: normalizeAndSort(comparableRows) };
  }
  const [firstRow] = rows;
  // A single value cannot match several rows or none, so the rows stay a list and show up as a difference.
  if (rows.length !== 1 || firstRow === undefined) return { value: normalize(value), rows: normalizeAndSort(rows) };
  const comparableRow = isSingleColumn && isScalar(value) ? (firstColumn[0] ?? null) : firstRow;
  return { value: normalize(value), rows: normalize(comparableRow) };
}
