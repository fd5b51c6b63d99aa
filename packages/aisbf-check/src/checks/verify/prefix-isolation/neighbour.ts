import type { Neighbour, RedisTarget } from '../../../cluster-file/cluster.js';
import { sendAndJudgeChat } from '../../../engine/chat/chat-result.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, end, type Judging, observe } from '../../../engine/judging.js';
import { cacheKeyOf } from '../../../engine/probes/chat.js';
import { fail, needMissing, pass, unknown, withData } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Destination } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import {
  anyPrefixScanRequest,
  type CachedChat,
  providerEndpoint,
  sendChatAndReadCache,
  TTL_KEY_MISSING,
  ttlOf,
  whyNoTtl,
} from '../shared-cache/cached-chat.js';
import { queryRedis } from '../shared-cache/redis.js';
import type { PrefixIsolationKind } from './kind.js';
import { locateState } from './neighbour-state.js';

interface SentChat extends CachedChat {
  /** The cache key without its prefix. */
  readonly unprefixedKey: string;
  /** The neighbour's declared response prefix, if it differs from ours. It is looked up first. */
  readonly theirPrefix: string | undefined;
}

/** Returns the provider endpoint that is part of the cache key, or '' if only the neighbour's database has it. */
function* neighbourEndpoint(ctx: CheckContext, to: Destination, { model }: Chat): Judging<string> {
  if (model.kind !== 'provider') return '';
  const lookup = yield* attempt(providerEndpoint(ctx, to, model.id));
  if (lookup.kind === 'ended') return '';
  const endpoint = lookup.value.value;
  return endpoint;
}

/** Sends a chat through the neighbour and looks for its cached response in our Redis. Ends the test case if it cannot be sent. */
function* chatThrough(ctx: CheckContext, redis: RedisTarget, { name, probe, responsePrefix }: Neighbour): Judging<SentChat> {
  const model = probe === undefined ? undefined : ctx.contract.parseModel(probe.model);
  if (probe === undefined || model === undefined) return end(needMissing('a model', `the probe of ${name} does not name a valid model`));
  const to: Destination = { kind: 'neighbour', name };
  const chat: Chat = { identity: probe.identity, model };
  const endpoint = yield* neighbourEndpoint(ctx, to, chat);
  const unprefixedKey = cacheKeyOf(ctx, { to, ...chat }, endpoint);
  const theirPrefix = responsePrefix === redis.responsePrefix ? undefined : responsePrefix;
  const ourKey = redis.responsePrefix + unprefixedKey;
  // A healthy neighbour writes under its own prefix, so the probe waits for that key and then reads our key once. Our key is always last.
  const lookups =
    theirPrefix === undefined
      ? [{ key: ourKey, until: { kind: 'key-exists' as const } }]
      : [
          { key: theirPrefix + unprefixedKey, until: { kind: 'key-exists' as const } },
          { key: ourKey, until: { kind: 'once' as const } },
        ];
  const sent = yield* sendChatAndReadCache(ctx, to, chat, lookups);
  return { unprefixedKey, theirPrefix, ...sent };
}

/** Scans Redis for the response after it was found under neither of the expected keys. */
function* judgeByScanningRedis(
  redis: RedisTarget,
  neighbour: Neighbour,
  { unprefixedKey, cacheProbe, chat }: SentChat,
): Judging<TestResult<PrefixIsolationKind>> {
  const scan = anyPrefixScanRequest(unprefixedKey);
  const { keys = [] } = yield* queryRedis(scan);
  const evidence = [cacheProbe.key, chat.key, scan.key];
  const environment = neighbour.name;
  const theirPrefix = neighbour.responsePrefix;
  const ourPrefix = redis.responsePrefix;
  // In the key of a cached response, `endpoint:` follows the prefix.
  const isUnderOurPrefix = keys.some((key) => key.startsWith(ourPrefix) && key.startsWith('endpoint:', ourPrefix.length));
  if (isUnderOurPrefix && theirPrefix !== ourPrefix)
    return fail('writes-into-ours', `${environment} writes its responses under our prefix ${ourPrefix}`, evidence, {
      environment,
      prefix: ourPrefix,
    });
  const foundUnder = keys.map((key) => key.split('endpoint:')[0] ?? '');
  if (theirPrefix !== undefined && foundUnder.includes(theirPrefix))
    return pass(`${environment} writes its responses under its own prefix`, evidence, { environment, prefix: theirPrefix });
  const [foundPrefix] = foundUnder;
  if (theirPrefix === undefined && foundPrefix !== undefined)
    return pass(`${environment} writes its responses under ${foundPrefix}, not under ours`, evidence, { environment, prefix: foundPrefix });
  const reason =
    foundPrefix === undefined
      ? `the response of ${environment} is nowhere in our Redis`
      : `${environment} writes under ${foundPrefix}, which differs from the cluster file`;
  return unknown('inconclusive', reason, evidence, {
    environment,
    because: foundPrefix === undefined ? 'nowhere' : 'elsewhere',
    foundUnder,
  });
}

/** A neighbour's failure is not a failure of this cluster. */
const asNeighbourProblem = (environment: string, result: TestResult<PrefixIsolationKind>): TestResult<PrefixIsolationKind> =>
  result.status === 'fail'
    ? unknown('inconclusive', `${environment} could not be probed: ${result.reason}`, result.evidence, {
        environment,
        because: 'neighbour',
        chat: result.code,
      })
    : result;

function* judgeResponses(ctx: CheckContext, redis: RedisTarget, neighbour: Neighbour): Judging<TestResult<PrefixIsolationKind>> {
  const environment = neighbour.name;
  const chatAttempt = yield* attempt(chatThrough(ctx, redis, neighbour));
  if (chatAttempt.kind === 'ended') return asNeighbourProblem(environment, chatAttempt.verdict);
  const sent = chatAttempt.value;
  const noResponseResult = withoutResponse(sent.cacheProbe, sent.outcome);
  if (noResponseResult !== undefined) return noResponseResult;
  // The chat was already sent above. The runner never sends a request twice, so this call only judges the response.
  const chatOutcome = yield* sendAndJudgeChat(ctx, sent.chat);
  if (chatOutcome.status !== 'pass') return asNeighbourProblem(environment, chatOutcome);
  const evidence = [sent.cacheProbe.key, sent.chat.key];
  const ourEntryIndex = sent.cacheProbe.after.length - 1;
  const ourTtl = ttlOf(sent, ourEntryIndex);
  if (ourTtl === undefined) return withData(whyNoTtl(sent, ourEntryIndex), { environment });
  const prefix = redis.responsePrefix;
  if (ourTtl !== TTL_KEY_MISSING)
    return fail('writes-into-ours', `${environment} writes its responses under our prefix ${prefix}`, evidence, { environment, prefix });
  const theirEntryIndex = 0;
  const theirTtl = sent.theirPrefix === undefined ? undefined : ttlOf(sent, theirEntryIndex);
  if (theirTtl !== undefined && theirTtl !== TTL_KEY_MISSING)
    return pass(`${environment} writes its responses under its own prefix`, evidence, {
      environment,
      prefix: neighbour.responsePrefix ?? '',
    });
  return yield* judgeByScanningRedis(redis, neighbour, sent);
}

/** Tests both caches of a neighbour: that of its responses, and that of its providers' state. */
export function* judgeNeighbour(ctx: CheckContext, redis: RedisTarget, neighbour: Neighbour): Judging<TestResult<PrefixIsolationKind>> {
  const ofResponses = yield* judgeResponses(ctx, redis, neighbour);
  const isNowhere = ofResponses.data.because === 'nowhere';
  const hasChatted = ofResponses.status === 'pass' || isNowhere || ofResponses.data.because === 'elsewhere';
  if (ctx.legacyStores || !hasChatted) return ofResponses;
  const { chat } = yield* chatThrough(ctx, redis, neighbour);
  const state = yield* locateState(ctx, redis, neighbour, yield* observe(chat));
  const { name: environment } = neighbour;
  const { evidence } = ofResponses;
  if (state === 'ours') {
    const reason = `${environment} keeps the state of its providers under our prefix ${redis.cachePrefix}`;
    return fail('state-in-ours', reason, evidence, { environment, prefix: redis.cachePrefix, state });
  }
  if (isNowhere) return pass(`a chat through ${environment} left no response in our Redis database`, evidence, { environment, state });
  return withData(ofResponses, { state });
}
