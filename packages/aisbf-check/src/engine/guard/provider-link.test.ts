import { expect, it } from 'vitest';
import type { ChatResult } from './chat-result.js';
import { linkFailureOf } from './provider-link.js';

const failed = (status: number): ChatResult => ({ kind: 'response', code: 'upstream-failed', reachedProvider: true, detail: '', status });
const CUT_OFF = 'may have served a stream that was cut off';

it.each<[string, ChatResult, string]>([
  ['ends early', failed(200), CUT_OFF],
  ['loses its connection', { kind: 'unanswered', class: 'closed' }, CUT_OFF],
  ['times out', { kind: 'unanswered', class: 'headers-timeout' }, 'already left a stream unanswered'],
  ['gets an error status', failed(500), 'already failed a stream with status 500'],
])('the reason after a stream that %s says only what was seen', (_, result, words) => {
  expect(linkFailureOf({ kind: 'direct', providers: ['beta'], stream: true }, result).description).toContain(words);
});
