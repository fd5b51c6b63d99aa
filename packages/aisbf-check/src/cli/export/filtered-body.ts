import { parseJson } from '../../model/json-text.js';
import type { WordFilter } from './word-filter.js';

/** These properties hold prompts and completions, which may be private. */
const CHAT_TEXT_PROPERTIES = new Set(['content', 'reasoning', 'reasoning_content', 'arguments', 'text', 'refusal', 'input']);

function filterValue(value: unknown, filter: WordFilter, property = ''): unknown {
  if (typeof value === 'string') return CHAT_TEXT_PROPERTIES.has(property) && value !== '' ? filter.whole(value) : filter.text(value);
  if (Array.isArray(value)) return value.map((item) => filterValue(item, filter, property));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [filter.text(name), filterValue(item, filter, name)]));
}

function filterJson(text: string, filter: WordFilter): string | undefined {
  try {
    return JSON.stringify(filterValue(parseJson(text), filter));
  } catch {
    // The body is HTML or truncated JSON, so the caller filters it as text.
    return undefined;
  }
}

const SSE_DATA_LINE = /^(data: ?)(.*)$/;

function filterLine(text: string, filter: WordFilter): string {
  const [, field, data] = SSE_DATA_LINE.exec(text) ?? [];
  if (field === undefined || data === undefined) return filter.text(text);
  return `${field}${filterJson(data, filter) ?? filter.text(data)}`;
}

export const filteredBody = (body: string, filter: WordFilter): string =>
  filterJson(body, filter) ??
  body
    .split('\n')
    .map((text) => filterLine(text, filter))
    .join('\n');
