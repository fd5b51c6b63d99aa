import { digest } from '../../model/key.js';
import { withoutDigests } from '../../model/redacted.js';
import { withoutUrlSecrets } from '../endpoint-text.js';
import type { Values } from '../topic.js';

/** Replaces a text that must not be shown with its hash, which can still be compared. */
export const digestText = (text: string): string => `sha256:${digest(text)}`;

const LONG_TOKEN_OR_UUID = /[a-z\d]{16}|[a-f\d]{8}(-[a-f\d]{4}){3}-/i;
const DIGIT_OR_MIXED_CASE = /\d|[a-z][A-Z]/;

/** Some gateways have an API key in their path. Unlike a long word, a key contains a digit or mixes upper and lower case. */
const looksLikeKey = (segment: string): boolean => LONG_TOKEN_OR_UUID.test(segment) && DIGIT_OR_MIXED_CASE.test(segment);

const ORIGIN_AND_PATH = /^([^/]*\/\/[^/]*)?(.*)$/s;

/** Prepares a provider's URL for comparison without exposing secrets: credentials are dropped, and the query and key-like segments are hashed. */
export function endpointFields(listedUrl: string): Values {
  const [, origin = '', path = ''] = ORIGIN_AND_PATH.exec(withoutUrlSecrets(listedUrl)) ?? [];
  const segments = path.split('/').map((segment) => (looksLikeKey(segment) ? digestText(segment) : segment));
  // Redacted secrets carry a hash that differs in each run, so those hashes are removed first.
  const query = /\?([^#]+)/.exec(withoutDigests(listedUrl))?.[1];
  return {
    endpoint: `${origin}${segments.join('/')}`.replace(/\/$/, '') || 'none',
    ...(query === undefined ? {} : { 'endpoint query': digestText(query.split('&').toSorted().join('&')) }),
  };
}

const LOOPBACK_ENDPOINT = /^(\w+:\/\/(?:localhost|127(?:\.\d+){3}|\[::1\])):(\d+)(\/.*)?$/s;

export function loopbackEndpoint(endpoint = ''): { readonly port: string; readonly withoutPort: string } | undefined {
  const [, origin, port, path = ''] = LOOPBACK_ENDPOINT.exec(endpoint) ?? [];
  return port === undefined ? undefined : { port, withoutPort: `${origin}${path}` };
}
