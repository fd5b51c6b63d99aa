import { attempt } from 'es-toolkit';
import { isMap } from '../../model/json-value.js';

/** A text in a log may hold JSON of any depth, and no logger puts a request this deep. */
const MAX_DEPTH = 20;

interface Found {
  /** The path to the request in jq's syntax. Each later item is a path inside a text that holds JSON. */
  readonly paths: readonly string[];
  readonly hasModel: boolean;
}

/** Returns null if the text holds no JSON. */
const parsed = (text: string): unknown => (/^\s*[{["]/.test(text) ? attempt((): unknown => JSON.parse(text))[1] : null);

/** A key must not end the shell's quotes around the filter. */
const stepTo = (key: string): string => (/^[a-z_]\w*$/i.test(key) ? `.${key}` : `[${JSON.stringify(key).replaceAll("'", '\\u0027')}]`);

function requestsIn(value: unknown, outer: readonly string[] = [], path = '', depth = 0): readonly Found[] {
  if (depth > MAX_DEPTH) return [];
  if (typeof value === 'string') return requestsIn(parsed(value), [...outer, path], '', depth + 1);
  if (Array.isArray(value)) return value.flatMap((item, index) => requestsIn(item, outer, `${path}[${index}]`, depth + 1));
  if (!isMap(value)) return [];
  if (Array.isArray(value['messages'])) return [{ paths: [...outer, path], hasModel: typeof value['model'] === 'string' }];
  // A response may list a conversation too.
  return Object.entries(value).flatMap(([key, item]) => (key === 'response' ? [] : requestsIn(item, outer, path + stepTo(key), depth + 1)));
}

/** Returns the jq filter that prints the last chat request in a log's value, also if the log holds it as a text. */
export function filterForRequest(value: unknown): string | undefined {
  const requests = requestsIn(value);
  const last = requests.findLast(({ hasModel }) => hasModel) ?? requests.at(-1);
  const stages = last?.paths.flatMap((path, index) => [index === 0 ? '' : 'fromjson', path.replace(/^\[/, '.[')]);
  return stages?.filter(Boolean).join(' | ');
}

/** Like {@link filterForRequest}, for a log with one JSON value on each of several lines. */
export function filterForRequestInLines(text: string): string | undefined {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  if (lines.length < 2 || lines.some((line) => parsed(line) === null)) return undefined;
  return filterForRequest(lines.map(parsed))?.replace('.', '[., inputs]');
}
