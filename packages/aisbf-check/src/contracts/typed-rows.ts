import { mapValues } from 'es-toolkit';
import { parseJson } from '../model/json-text.js';
import type { SqlResponse } from '../model/observation.js';

function typedValue(text: string, type: 'decimal' | 'json'): unknown {
  // A larger number would lose digits, so it stays text.
  if (type === 'decimal') return Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER ? Number(text) : text;
  try {
    return parseJson(text);
  } catch {
    // The whole value was redacted.
    return text;
  }
}

/** Returns the rows with DECIMAL columns as numbers, and JSON columns parsed. */
export const typedRows = ({ rows, columnTypes = {} }: SqlResponse): readonly unknown[] =>
  rows.map((row) =>
    mapValues(row, (value, column) => {
      const type = Object.hasOwn(columnTypes, column) ? columnTypes[column] : undefined;
      return typeof value === 'string' && type !== undefined ? typedValue(value, type) : value;
    }),
  );
