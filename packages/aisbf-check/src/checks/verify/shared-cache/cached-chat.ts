import { isWrongTarget, sendAndClassifyChat } from '../../../engine/chat/chat-targets.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import { NO_CHAT_ENDPOINT, prepareChat } from '../../../engine/chat/send-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { fetchEndpoint, type Reading } from '../../../engine/endpoint.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { globLiteral, redisRequest } from '../../../engine/probes/redis.js';
import { needMissing, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { destinationName } from '../../../model/key.js';
import type { Outcome } from '../../../model/observation.js';
import type { BracketRequest, Destination, HttpRequest, RedisRequest, Until } from '../../../model/probe-request.js';
import type { ProbeResult } from '../../../model/test-result.js';

/** How long to wait for the cache entry. A node sends the response before it writes the entry. */
const CACHE_WRITE_TIMEOUT_MS = 2000;

/** The TTL that Redis reports for a missing key, and for a key that never expires. */
export const TTL_KEY_MISSING = -2;
export const TTL_NO_EXPIRY = -1;

export interface CachedChat {
  readonly chat: HttpRequest;
  readonly bracket: BracketRequest;
  readonly outcome: Outcome;
}

/** A key to look for after the chat. */
export interface Entry {
  readonly key: string;
  readonly until: Until;
}

/**
 * Sends a chat and then looks for its response cache entry under the given Redis keys. A node has several API paths for chats (targets). They
 * are tried in order until one knows the model. Ends the test case if the chat cannot or must not be sent.
 */
export function* sendChatAndReadCache(ctx: CheckContext, to: Destination, chat: Chat, entries: readonly Entry[]): Judging<CachedChat> {
  const { buildRequest, ways } = yield* prepareChat(ctx, { to, chat });
  const after = entries.map(({ key, until }) => ({ read: redisRequest({ name: 'ttl', key }), until, withinMs: CACHE_WRITE_TIMEOUT_MS }));
  const destination = to.kind === 'neighbour' ? to.name : destinationName(to);
  let firstRejected: CachedChat | undefined;
  for (const target of ways) {
    const request = buildRequest(to, target);
    if (request === undefined) continue;
    const bracket = bracketRequest({
      title: `response-cache entry of a chat through ${destination}`,
      effect: 'spends',
      factors: request.factors,
      stimuli: [request],
      after,
    });
    const { outcome } = yield* observe(bracket);
    const sent = { chat: request, bracket, outcome };
    if (outcome.kind !== 'answered') return sent;
    // The bracket has already sent the chat. The runner never sends a request twice, so this call only classifies the response.
    const interpretation = yield* sendAndClassifyChat(request);
    if (interpretation === undefined || !isWrongTarget(interpretation)) return sent;
    firstRejected ??= sent;
  }
  return firstRejected ?? end(NO_CHAT_ENDPOINT);
}

const ttlOutcome = ({ outcome }: CachedChat, nth: number): Outcome | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'bracket' ? outcome.answer.after[nth]?.outcome : undefined;

export function ttlOf(sent: CachedChat, nth = 0): number | undefined {
  const found = ttlOutcome(sent, nth);
  return found?.kind === 'answered' && found.answer.kind === 'redis' ? found.answer.ttl : undefined;
}

export function whyNoTtl(sent: CachedChat, nth = 0): ProbeResult {
  const read = sent.bracket.after[nth]?.read;
  const noResponse = read === undefined ? undefined : withoutResponse(read, ttlOutcome(sent, nth));
  return noResponse ?? unknown('store-unreachable', 'Redis did not respond', [sent.bracket.key, sent.chat.key]);
}

/** Builds a scan for the cache keys of the same messages under any prefix. A key holds the hash of its messages as `|msgs:HASH|`. */
export function anyPrefixScanRequest(key: string): RedisRequest {
  const messagesHash = /\|msgs:([^|]*)/.exec(key)?.[1] ?? '';
  return redisRequest({ name: 'scan', pattern: `*|msgs:${globLiteral(messagesHash)}|*` });
}

/** Returns a provider's endpoint (its URL) as this destination lists it. The URL is part of the cache key. Ends the test case if it is not listed. */
export function* providerEndpoint(ctx: CheckContext, to: Destination, provider: string): Judging<Reading<string>> {
  const { value, evidence } = yield* fetchEndpoint(ctx, to, 'providers');
  const endpoint = ctx.contract.providersOf(value).get(provider)?.endpoint;
  if (endpoint === undefined) end(needMissing('a provider', `${destinationName(to)} does not list the provider ${provider}`));
  return { value: endpoint, evidence };
}
