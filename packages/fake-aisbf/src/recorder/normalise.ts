import { type RecordedResponse, secretWords } from './recording.js';

/** This value replaces every Unix timestamp (in seconds) in a response. */
export const placeholderTime = 1_700_000_000;

/** Pairs of a provider's real address and its placeholder in recordings. */
export type HostNames = readonly (readonly [from: string, to: string])[];

const RECORDED_HEADERS = /^(allow|vary|retry-after|location|www-authenticate|access-control-.*|x-aisbf-.*)$/;

/** The headers a recording keeps, sorted by name. */
export function recordedHeaders(headers: Iterable<readonly [string, string]>): Record<string, string> {
  return Object.fromEntries(
    [...headers]
      .map(([name, value]) => [name.toLowerCase(), value] as const)
      .filter(([name]) => RECORDED_HEADERS.test(name))
      .sort(([a], [b]) => a.localeCompare(b)),
  );
}

/**
 * Replaces the secret and variable parts of a text: provider addresses, tokens, and
 * - Unix times of this century as they stand in ids and numbers -> 1700000000 (10 digits starting with 17, 18 or 19)
 * - remaining cooldown seconds between 280 and 300 -> 299, up to 7 (after a 429 with Retry-After: 7) -> 6
 * - `effective_context`, the prompt counted by a tokenizer -> 1
 */
export function scrubText(text: string, hosts: HostNames): string {
  let scrubbed = text;
  for (const [from, to] of hosts) scrubbed = scrubbed.replaceAll(from, to);
  for (const word of secretWords) scrubbed = scrubbed.replaceAll(word, '<token>');
  return scrubbed
    .replace(/\b1[789]\d{8}(?:\.\d+)?\b/g, String(placeholderTime))
    .replace(/\b(?:2[89]\d|300)s\b/g, '299s')
    .replace(/\banother [0-7]s\b/g, 'another 6s')
    .replace(/("effective_context": ?)\d+/g, '$11');
}

/** A race in the released node decides whether a stream that fails immediately has `Vary: Cookie`, so that value is dropped. */
function withoutCookie(headers: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return headers['vary'] === 'Origin, Cookie' ? { ...headers, vary: 'Origin' } : headers;
}

/** Returns a response in the reproducible form in which it is recorded and compared. */
export function normalise(response: {
  readonly status: number;
  readonly contentType: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
  readonly hosts: HostNames;
}): RecordedResponse {
  const text = scrubText(response.text, response.hosts);
  const { status, contentType } = response;
  const headers = contentType.startsWith('text/event-stream') ? withoutCookie(response.headers) : response.headers;
  // A response to HEAD has a content type but no body.
  if (contentType.startsWith('application/json') && text !== '') return { status, contentType, headers, json: JSON.parse(text) };
  return { status, contentType, headers, body: text };
}
