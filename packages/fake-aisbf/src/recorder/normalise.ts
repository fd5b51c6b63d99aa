import { type RecordedResponse, tokensToRedact } from './recording.js';

export const placeholderTime = 1_700_000_000;

/** Pairs of a provider's real address and its placeholder in recordings. */
export type HostNames = readonly (readonly [from: string, to: string])[];

const RECORDED_HEADERS = /^(allow|vary|retry-after|location|www-authenticate|access-control-.*|x-aisbf-.*)$/;

export function recordedHeaders(headers: Iterable<readonly [string, string]>): Record<string, string> {
  return Object.fromEntries(
    [...headers]
      .map(([name, value]) => [name.toLowerCase(), value] as const)
      .filter(([name]) => RECORDED_HEADERS.test(name))
      .sort(([a], [b]) => a.localeCompare(b, 'en')),
  );
}

/**
 * Replaces the secret and variable parts of a text with fixed values:
 * - Provider addresses and tokens become placeholders.
 * - Unix times (10 digits that start with 17, 18 or 19) become `placeholderTime`.
 * - The remaining time of a provider's default cooldown (280 to 300 s) becomes 299 s.
 * - The remaining time after a 429 with `Retry-After: 7` (0 to 7 s) becomes 6 s.
 * - `effective_context`, the prompt's size as a tokenizer counts it, becomes 1.
 */
export function scrubText(text: string, hosts: HostNames): string {
  let scrubbed = text;
  for (const [from, to] of hosts) scrubbed = scrubbed.replaceAll(from, to);
  for (const word of tokensToRedact) scrubbed = scrubbed.replaceAll(word, '<token>');
  return scrubbed
    .replace(/\b1[789]\d{8}(?:\.\d+)?\b/g, String(placeholderTime))
    .replace(/\b(?:2[89]\d|300)s\b/g, '299s')
    .replace(/\banother [0-7]s\b/g, 'another 6s')
    .replace(/(?<key>"effective_context": ?)\d+/g, '$<key>1');
}

/** A race in real AISBF decides whether a stream that fails immediately has `Vary: Cookie`, so that value is dropped. */
function withoutVaryCookie(headers: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return headers['vary'] === 'Origin, Cookie' ? { ...headers, vary: 'Origin' } : headers;
}

export function normalise(response: {
  readonly status: number;
  readonly contentType: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
  readonly hosts: HostNames;
}): RecordedResponse {
  const text = scrubText(response.text, response.hosts);
  const { status, contentType } = response;
  const headers = contentType.startsWith('text/event-stream') ? withoutVaryCookie(response.headers) : response.headers;
  // A response to HEAD has a content type but no body.
  if (contentType.startsWith('application/json') && text !== '') return { status, contentType, headers, json: JSON.parse(text) };
  return { status, contentType, headers, body: text };
}
