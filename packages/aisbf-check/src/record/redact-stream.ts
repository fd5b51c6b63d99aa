import { groupBy, isPlainObject } from 'es-toolkit';
import { type StreamEvent, streamEvents } from '../contracts/stream-events.js';

/** Clients join the values of these fields over all chunks. */
const JOINED_FIELD = /^(?:content|text|arguments|refusal|reasoning|reasoning_content|thinking|transcript|partial_json|delta|token)$/;

interface Fragment {
  /** Fragments with the same path form one text. */
  readonly path: string;
  readonly text: string;
  replace(text: string): void;
}

function fragmentsIn(json: unknown, parentPath: string): readonly Fragment[] {
  if (Array.isArray(json)) return json.flatMap((item) => fragmentsIn(item, parentPath));
  if (!isPlainObject(json)) return [];
  const index: unknown = json['index'];
  return Object.entries(json).flatMap(([field, value]: [string, unknown]) => {
    const path = `${parentPath}/${typeof index === 'number' ? index : 0}/${field}`;
    if (typeof value !== 'string') return fragmentsIn(value, path);
    const replace = (text: string): void => void Object.assign(json, { [field]: text });
    return JOINED_FIELD.test(field) && value !== '' ? [{ path, text: value, replace }] : [];
  });
}

function formatEvent({ event, data, json, isUnterminated }: StreamEvent): string {
  const lines = json === undefined ? data.replaceAll('\n', '\ndata: ') : JSON.stringify(json);
  return `${event === undefined ? '' : `event: ${event}\n`}data: ${lines}${isUnterminated ? '' : '\n\n'}`;
}

/** Redacts the joined texts of a stream, because no single chunk shows a secret. The first chunk of such a text then holds all of it. */
export function redactStream(body: string, redact: (text: string) => string): string {
  const events = streamEvents(body);
  const allFragments = events.flatMap(({ json }) => fragmentsIn(json, ''));
  let hasChanged = false;
  for (const fragments of Object.values(groupBy(allFragments, ({ path }) => path))) {
    const joined = fragments.map(({ text }) => text).join('');
    const redacted = redact(joined);
    if (redacted === joined) continue;
    hasChanged = true;
    for (const [index, fragment] of fragments.entries()) fragment.replace(index === 0 ? redacted : '');
  }
  return hasChanged ? events.map(formatEvent).join('') : body;
}
