import { hash } from 'node:crypto';
import stringify from 'fast-json-stable-stringify';
import type { Bearer, Destination, ProbeRequest } from './probe-request.js';

/** The fields that identify an HTTP request. Requests with equal parts get the same key, and are sent only once. */
export interface KeyParts {
  readonly to: Destination;
  /** Which token the request carries. */
  readonly bearer: Bearer;
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
  readonly form?: unknown;
  /** The name of the cookie jar, for a request within a dashboard session. */
  readonly jar?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** True if the request needs a new connection. */
  readonly fresh?: boolean;
  /** Distinguishes otherwise equal requests that must each be sent. */
  readonly nth?: number | string;
}

const hashText = (text: string, length = 12): string => hash('sha256', text, 'hex').slice(0, length);

/** Returns the first hexadecimal digits of the SHA-256 of a value, serialised as JSON with sorted keys. */
export const digest = (value: unknown, length?: number): string => hashText(stringify(value), length);

/** Returns the name of a destination: `aisbf-1` for a node, `balancer`, or `neighbour:staging` for another environment. */
export function destinationName(to: Destination): string {
  if (to.kind === 'node') return to.id;
  return to.kind === 'balancer' ? 'balancer' : `neighbour:${to.name}`;
}

export const targetName = (request: ProbeRequest): string => ('to' in request ? destinationName(request.to) : request.kind);

/** These names are part of the keys in stored records, so they must not be reworded. */
function bearerName(bearer: Bearer): string {
  switch (bearer.kind) {
    case 'none':
      return 'nobody';
    case 'wrong':
      return 'a wrong token';
    case 'identity':
      return bearer.id;
    case 'neighbour':
      return `neighbour ${bearer.name}`;
    case 'rate-limit':
      return "the rate limit's own identity";
    case 'ephemeral':
      return `ephemeral ${bearer.name}`;
  }
}

/**
 * Serialises a request without body, form or headers. A run has thousands of such requests, and `stringify` is slow because it sorts keys.
 * This function lists the fields in alphabetical order, so it produces the same text without sorting.
 */
function stringifyBareRequest({ to, bearer, method, path, jar, fresh, nth }: KeyParts): string {
  const withSortedKeys = <T extends Destination | Bearer>(named: T) => ({
    id: 'id' in named ? named.id : undefined,
    kind: named.kind,
    name: 'name' in named ? named.name : undefined,
  });
  return JSON.stringify({ bearer: withSortedKeys(bearer), fresh, jar, method, nth, path, to: withSortedKeys(to) });
}

const isBare = ({ body, form, headers }: KeyParts): boolean => body === undefined && form === undefined && headers === undefined;

/** Returns the key of an HTTP request: a readable description, followed by a hash of all its parts that makes it unique. */
export function requestKey(parts: KeyParts): string {
  const caller = parts.jar === undefined ? bearerName(parts.bearer) : parts.jar;
  const partsHash = isBare(parts) ? hashText(stringifyBareRequest(parts)) : digest(parts);
  return `${parts.method} ${parts.path} of ${destinationName(parts.to)} as ${caller} #${partsHash}`;
}
