import { digest } from '../../model/key.js';
import { withoutDigests } from '../../model/redacted.js';
import type { Values } from '../topic.js';
import { withoutKeys } from '../topics/inventory.js';

/** Replaces a text that must not be shown with its hash, which can still be compared. */
export const digestText = (text: string): string => `sha256:${digest(text)}`;

/** Some gateways have an API key in their path. Such a key has at least 16 letters and digits in a row, or is a UUID. */
const looksLikeKey = (segment: string): boolean =>
  /[a-z\d]{16}|[a-f\d]{8}(-[a-f\d]{4}){3}-/i.test(segment) && /\d|[a-z][A-Z]/.test(segment);

/** Prepares a provider's URL for comparison without exposing secrets: credentials are dropped, and the query and key-like segments are hashed. */
export function endpointFields(listedUrl: string): Values {
  const endpoint = withoutDigests(listedUrl);
  const [, origin = '', path = ''] = /^([^/]*\/\/[^/]*)?(.*)$/s.exec(withoutKeys(endpoint)) ?? [];
  const segments = path.split('/').map((segment) => (looksLikeKey(segment) ? digestText(segment) : segment));
  const query = /\?([^#]+)/.exec(endpoint)?.[1];
  return {
    endpoint: `${origin}${segments.join('/')}`.replace(/\/$/, '') || 'none',
    ...(query === undefined ? {} : { 'endpoint query': digestText(query.split('&').toSorted().join('&')) }),
  };
}

const LOOPBACK_ENDPOINT = /^(\w+:\/\/(?:localhost|127(?:\.\d+){3}|\[::1\])):(\d+)(\/.*)?$/s;

/** Splits an endpoint on the node's own machine into its port and the rest. Returns undefined for any other endpoint. */
export function loopbackEndpoint(endpoint = ''): { readonly port: string; readonly withoutPort: string } | undefined {
  const [, origin, port, path = ''] = LOOPBACK_ENDPOINT.exec(endpoint) ?? [];
  return port === undefined ? undefined : { port, withoutPort: `${origin}${path}` };
}
