import { isWrongEndpoint, NO_CHAT_ENDPOINT, sendAndClassifyChat } from '../../../engine/chat/chat-endpoints.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import { prepareChat } from '../../../engine/chat/send-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { fetchEndpoint, type Reading } from '../../../engine/endpoint.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { redisResponseOf, stepResultsOf } from '../../../engine/outcomes.js';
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

/** A chat that was sent, together with the lookups of its entry in the response cache. */
export interface CachedChat {
  readonly chat: HttpRequest;
  /** The probe that sent the chat, and then read the TTL of each expected key. */
  readonly cacheProbe: BracketRequest;
  readonly outcome: Outcome;
}

/** A Redis key to look up after the chat. */
export interface KeyLookup {
  readonly key: string;
  /** `key-exists` polls until the key appears, and `once` reads it a single time. */
  readonly until: Until;
}

/**
 * Sends a chat and then looks for its response cache entry under the given Redis keys. A node has several API paths for chats, which are
 * tried in order until one knows the model. If none does, the first attempt is returned. Ends the test case if no chat may be sent.
 *
 * @example The first path rejects the model as unknown, and the second completes the chat. Redis then reports that the key lives for
 * 600 s. The second attempt is returned, and {@link ttlOf} gives 600.
 */
export function* sendChatAndReadCache(ctx: CheckContext, to: Destination, chat: Chat, lookups: readonly KeyLookup[]): Judging<CachedChat> {
  const { buildRequest, endpoints: apiPaths } = yield* prepareChat(ctx, { to, chat });
  let firstRejected: CachedChat | undefined;
  for (const apiPath of apiPaths) {
    const request = buildRequest(to, apiPath);
    if (request === undefined) continue;
    const cacheProbe = cacheProbeFor(to, request, lookups);
    const { outcome } = yield* observe(cacheProbe);
    const sent = { chat: request, cacheProbe, outcome };
    // The probe failed or was skipped, which another path would not change.
    if (outcome.kind !== 'answered') return sent;
    // The probe has already sent the chat. The runner never sends a request twice, so this call only classifies the recorded response.
    const response = yield* sendAndClassifyChat(request);
    const isWrongPath = response !== undefined && isWrongEndpoint(response);
    if (!isWrongPath) return sent;
    firstRejected ??= sent;
  }
  return firstRejected ?? end(NO_CHAT_ENDPOINT);
}

/** Builds a bracket, which is one probe with several steps. It sends its HTTP requests (`stimuli`), and then makes the reads under `after`. */
function cacheProbeFor(to: Destination, chat: HttpRequest, lookups: readonly KeyLookup[]): BracketRequest {
  // A neighbour is another environment that uses the same Redis, such as staging.
  const destination = to.kind === 'neighbour' ? to.name : destinationName(to);
  return bracketRequest({
    title: `response-cache entry of a chat through ${destination}`,
    effect: 'spends',
    // The diagnosis groups the probe under the node, identity and provider of its chat.
    factors: chat.factors,
    stimuli: [chat],
    after: lookups.map(({ key, until }) => ({ read: redisRequest({ name: 'ttl', key }), until, withinMs: CACHE_WRITE_TIMEOUT_MS })),
  });
}

const lookupOutcome = ({ outcome }: CachedChat, lookupIndex: number): Outcome | undefined =>
  stepResultsOf(outcome)?.after[lookupIndex]?.outcome;

/** Returns the TTL in seconds that Redis reported for the key at this index of `lookups`, or undefined if Redis did not respond. */
export const ttlOf = (sent: CachedChat, lookupIndex = 0): number | undefined => redisResponseOf(lookupOutcome(sent, lookupIndex))?.ttl;

/** Returns the test result that says why a lookup gave no TTL: its recorded error if there is one, and otherwise a general one. */
export function whyNoTtl(sent: CachedChat, lookupIndex = 0): ProbeResult {
  const command = sent.cacheProbe.after[lookupIndex]?.read;
  const noResponse = command && withoutResponse(command, lookupOutcome(sent, lookupIndex));
  return noResponse ?? unknown('store-unreachable', 'Redis did not respond', [sent.cacheProbe.key, sent.chat.key]);
}

/** Captures `HASH` in a key such as `endpoint:URL|model:chat-model|msgs:HASH|temp:1.0`. */
const MESSAGES_HASH = /\|msgs:([^|]*)/;

/** Builds a scan for the cache keys of the same messages, whatever their prefix, endpoint and parameters are. */
export function anyPrefixScanRequest(key: string): RedisRequest {
  const messagesHash = MESSAGES_HASH.exec(key)?.[1] ?? '';
  return redisRequest({ name: 'scan', pattern: `*|msgs:${globLiteral(messagesHash)}|*` });
}

/** After its prefix, the Redis key of every cached response begins with this text (see docs/internals/aisbf 5.3). */
export const RESPONSE_KEY_START = 'endpoint:';

/** Returns the prefix of a cached response's key: `aisbf:blue:response:` for `aisbf:blue:response:endpoint:URL|model:...`. */
export const prefixOfResponseKey = (key: string): string => key.split(RESPONSE_KEY_START)[0] ?? '';

/** Returns a provider's URL, which is part of the cache key, as this destination lists it. Ends the test case if it is not listed. */
export function* providerEndpoint(ctx: CheckContext, to: Destination, provider: string): Judging<Reading<string>> {
  const { value, evidence } = yield* fetchEndpoint(ctx, to, 'providers');
  const endpoint = ctx.contract.providersOf(value).get(provider)?.endpoint;
  if (endpoint === undefined) end(needMissing('a provider', `${destinationName(to)} does not list the provider ${provider}`));
  return { value: endpoint, evidence };
}
