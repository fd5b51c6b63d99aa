import { expect, it } from 'vitest';
import { cacheMarker } from '../../model/cache-marker.js';
import { quoteUncachedBody, withCacheComment } from './uncached-body.js';

const chat = (content: string): string => `curl -d ${quoteUncachedBody(JSON.stringify({ content }))} http://n1.test`;
const MARKER = cacheMarker('seed');
const NOTE = 'the part with /dev/urandom bypasses the cache';

it.each([
  ['a chat', chat(`hi${MARKER}`), `; # ${NOTE}`],
  ['a chat with a comment', `${chat(`hi${MARKER}`)}; # 403 here`, `; ${NOTE}`],
  ['a chat whose prompt looks like a comment', chat(`ls; # why?${MARKER}`), `; # ${NOTE}`],
  ['a chat that may be cached', chat('What is /dev/urandom?'), ''],
])('the comment of %s explains the random part, if there is one', (_name, command, added) => {
  expect(withCacheComment(command)).toBe(command + added);
});
