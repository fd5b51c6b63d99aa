import type { Responses } from '../../../engine/judging.js';
import type { RedisRequest } from '../../../model/probe-request.js';

/** An entry of the response cache that was found after a chat. */
export interface CacheEntry {
  readonly key: string;
  /** When it was seen, and when it expires, in milliseconds since the run began. */
  readonly seenMs: number;
  readonly expiresMs: number;
}

const keyOf = ({ op }: RedisRequest): string | undefined => (op.name === 'ttl' ? op.key : undefined);

export function cacheEntriesIn(responses: Responses): readonly CacheEntry[] {
  const entries = new Map<string, CacheEntry>();
  for (const { question, outcome, atMs, durationMs } of responses.all()) {
    if (question.kind !== 'bracket' || outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') continue;
    for (const [index, read] of outcome.answer.after.entries()) {
      const readRequest = question.after[index]?.read;
      const key = readRequest?.kind === 'redis' ? keyOf(readRequest) : undefined;
      const ttlSeconds = read.outcome.kind === 'answered' && read.outcome.answer.kind === 'redis' ? read.outcome.answer.ttl : undefined;
      const seenMs = atMs + durationMs;
      if (key !== undefined && ttlSeconds !== undefined && ttlSeconds > 0)
        entries.set(key, { key, seenMs, expiresMs: seenMs + ttlSeconds * 1000 });
    }
  }
  return [...entries.values()];
}
