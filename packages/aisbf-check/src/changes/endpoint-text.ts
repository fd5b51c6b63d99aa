import { zip } from 'es-toolkit';
import { withoutDigests, withSegmentDigests } from '../model/redacted.js';

/**
 * Returns a provider's URL in a form that is the same in every run. The login and the query are dropped, because they may hold an API key.
 * @example `https://gateway.example/sha256:1a2b3c4d5e6f/v1`
 */
export const withoutUrlSecrets = (endpoint: string): string =>
  withoutDigests(withSegmentDigests(endpoint.replace(/\/\/[^/]*@/, '//').replace(/[?#].*/s, '')));

const HIDDEN_PART = /\[redacted\]|sha256:\w{12}/g;

/** A key has no lasting digest, and neither has any segment that 0.1.8 stored. Such a segment matches every other hidden one. */
function isSameSegment(a = '', b = ''): boolean {
  if (![a, b].some((segment) => segment.includes('[redacted]'))) return a === b;
  return a.replace(HIDDEN_PART, '[redacted]') === b.replace(HIDDEN_PART, '[redacted]');
}

/** Compares two results of {@link withoutUrlSecrets}. */
export function isSameEndpoint(a: string | undefined, b: string | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  const [inA, inB] = [a.split('/'), b.split('/')];
  return inA.length === inB.length && zip(inA, inB).every((pair) => isSameSegment(...pair));
}
