import { parseJson } from '../../model/json-text.js';
import type { WordFilter } from './word-filter.js';

/** These properties hold prompts and completions, which are private even if they consist of allowed words. */
const CHAT_TEXT_PROPERTIES = new Set(['content', 'reasoning', 'reasoning_content', 'arguments', 'text', 'refusal', 'input']);

/** A node reports a failed rotation as the text of a completion. The diagnosis reads the providers and the error from it. */
const ROTATION_FAILURE = 'All providers in rotation ';

/** An empty chat text stays empty, because an empty answer is a symptom. */
function filteredString(text: string, property: string, filter: WordFilter): string {
  // In a stream, only the id tells such a report from a reply.
  if (property === 'id' && /^error-.*\d{7}/.test(text)) return `error-${filter.whole(text)}`;
  const isChatText = CHAT_TEXT_PROPERTIES.has(property) && text !== '' && !text.startsWith(ROTATION_FAILURE);
  return isChatText ? filter.whole(text) : filter.text(text);
}

/** Filters the strings and the property names of a JSON value. `property` is the name of the nearest enclosing property. */
export function filteredValue(value: unknown, filter: WordFilter, property = ''): unknown {
  if (typeof value === 'string') return filteredString(value, property, filter);
  if (Array.isArray(value)) return value.map((item) => filteredValue(item, filter, property));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [filter.text(name), filteredValue(item, filter, name)]));
}

function filteredJson(text: string, filter: WordFilter): string | undefined {
  try {
    return JSON.stringify(filteredValue(parseJson(text), filter));
  } catch {
    // The body is HTML or truncated JSON, so the caller filters it as text.
    return undefined;
  }
}

/** Splits a line of a stream of server-sent events, such as `data: {"id":1}`, into its prefix and its data. */
const SSE_DATA_LINE = /^(data: ?)(.*)$/;

function filteredLine(line: string, filter: WordFilter): string {
  const [, prefix, data] = SSE_DATA_LINE.exec(line) ?? [];
  if (prefix === undefined || data === undefined) return filter.text(line);
  return `${prefix}${filteredJson(data, filter) ?? filter.text(data)}`;
}

/**
 * Returns the body of a response for an export. JSON and streams keep their structure, so that checks can still read them. A prompt or an
 * answer becomes one placeholder (`filter.whole`), and any other text loses only its addresses and unknown words (`filter.text`).
 * @example `{"content":"Access denied","error":"Access denied for Erika"}` becomes `{"content":"x1","error":"Access denied for x2"}`.
 */
export function filteredBody(body: string, filter: WordFilter): string {
  const json = filteredJson(body, filter);
  if (json !== undefined) return json;
  const lines = body.split('\n').map((line) => filteredLine(line, filter));
  return lines.join('\n');
}
