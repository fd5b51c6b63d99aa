import { readStream } from '../../contracts/event-stream.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { whyNotAssembled } from '../../contracts/stream-assembly.js';
import { isEventStream } from '../../contracts/stream-events.js';
import { type Mismatch, mismatch } from './mismatch.js';

/** Specs stand for applications, so they are stricter about a stream than the built-in checks, which tolerate the release's defects. */
export function unassembledStream({ request: { chat }, http }: Pick<ExchangeWithResponse, 'request' | 'http'>): Mismatch | undefined {
  if (chat === undefined || chat.isOtherInference === true) return undefined;
  if (http.status !== 200 || !isEventStream(http)) return undefined;
  const reason = whyNotAssembled(http.body);
  if (reason === undefined) return undefined;
  const isKnownDefect = chat.mayEndEarly === true && !readStream(http.body).finished;
  const hint = isKnownDefect ? ' (this release of AISBF drops the last chunk of most provider types, but not of kilo)' : '';
  return mismatch('a stream that the openai package can assemble', `one in which ${reason}${hint}`);
}
