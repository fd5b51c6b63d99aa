import type { Judging, Responses } from '../../../engine/judging.js';
import { observe } from '../../../engine/judging.js';
import { sqlCountOf } from '../../../engine/outcomes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import type { Observation } from '../../../model/observation.js';
import type { BracketRequest, HttpRequest, ProbeRequest } from '../../../model/probe-request.js';
import { type CountedChat, usageCountRequest } from '../shared-database/usage-rows.js';

const MIN_WAIT_MS = 300;
const MAX_WAIT_MS = 3000;

/** Returns how long to wait for the row of a second execution. That row appears within about one chat's duration. The factor 1.5 adds a margin. */
export const extraRowWaitMs = (chatMs: number): number => Math.round(Math.min(MAX_WAIT_MS, Math.max(MIN_WAIT_MS, 1.5 * chatMs)));

/**
 * Returns the bracket for a chat. Its second count (column `n`) waits up to `withinMs` for 2 new rows, which would mean 2 executions.
 *
 * @param cacheKey the key of the response in the response cache, if known; it is polled while the chat runs
 */
export const rowCountingBracket = (counted: CountedChat, chat: HttpRequest, withinMs: number, cacheKey?: string): BracketRequest =>
  bracketRequest({
    title: `usage rows of ${counted.identity.id} for one chat`,
    effect: 'spends',
    factors: chat.factors,
    before: [usageCountRequest(counted, chat.key)],
    stimuli: [chat],
    meanwhile: cacheKey === undefined ? [] : [{ read: redisRequest({ name: 'ttl', key: cacheKey }), until: { kind: 'key-exists' } }],
    after: [{ read: usageCountRequest(counted, chat.key), until: { kind: 'risen-by', column: 'n', by: 2 }, withinMs }],
  });

export function* newUsageRows(bracket: BracketRequest): Judging<number | undefined> {
  const { outcome } = yield* observe(bracket);
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const [before, after] = [sqlCountOf(outcome.answer.before[0]), sqlCountOf(outcome.answer.after[0]?.outcome)];
  return before === undefined || after === undefined ? undefined : after - before;
}

/** Returns the time between caching the response and its arrival at the client. A retry in that time would have been served from the cache. */
export function* cachedForMs(bracket: BracketRequest, chat: Observation): Judging<number> {
  const { outcome } = yield* observe(bracket);
  const [cachePoll] = outcome.kind === 'answered' && outcome.answer.kind === 'bracket' ? (outcome.answer.meanwhile ?? []) : [];
  return cachePoll?.satisfied === true ? Math.max(0, Math.round(chat.atMs + chat.durationMs - cachePoll.atMs)) : 0;
}

const isThroughBalancer = (request: ProbeRequest): request is HttpRequest =>
  request.kind === 'http' && request.to.kind === 'balancer' && request.chat !== undefined;

/** Returns the longest duration of earlier chats with the same identity and provider. The run sends such chats directly to the nodes first. */
function longestSimilarChatMs(responses: Responses | undefined, { factors: { provider, identity } }: HttpRequest): number {
  const isSimilarChat = (request: ProbeRequest): boolean => {
    if (request.kind !== 'http' || request.chat === undefined) return false;
    return request.factors.provider === provider && request.factors.identity === identity;
  };
  const similarChats = [...(responses?.all() ?? [])].filter(({ question }) => isSimilarChat(question));
  return Math.max(0, ...similarChats.map(({ durationMs }) => durationMs));
}

/**
 * Runs a generator and counts the usage rows around each chat that the generator sends through the balancer. Each chat is yielded together
 * with its bracket. The runner then sends the chat only inside the bracket, even if other test cases wait for the same chat.
 */
export function* withRowsCounted<T>(counted: CountedChat, cacheKey: string | undefined, generator: Judging<T>): Judging<T> {
  const brackets = new Map<string, BracketRequest>();
  let latestResponses: Responses | undefined;
  let step = generator.next();
  while (step.done !== true) {
    const pendingBrackets: BracketRequest[] = [];
    for (const chat of step.value.filter(isThroughBalancer)) {
      const bracket =
        brackets.get(chat.key) ?? rowCountingBracket(counted, chat, extraRowWaitMs(longestSimilarChatMs(latestResponses, chat)), cacheKey);
      brackets.set(chat.key, bracket);
      // If counting failed, the bracket has finished without sending its chat and must not be awaited again.
      if (latestResponses?.get(bracket.key) === undefined) pendingBrackets.push(bracket);
    }
    const responses: Responses = yield pendingBrackets.length === 0 ? step.value : [...step.value, ...pendingBrackets];
    latestResponses = responses;
    step = generator.next(responses);
  }
  return step.value;
}
