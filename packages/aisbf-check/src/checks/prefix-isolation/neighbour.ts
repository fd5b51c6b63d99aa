import type { Neighbour, RedisTarget } from '../../cluster-file/cluster.js';
import type { Destination } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, end, type Judging } from '../core/judging.js';
import { fail, needMissing, pass, unknown, withData } from '../core/results.js';
import { withoutResponse } from '../core/without-response.js';
import { cacheKeyOf } from '../probes/chat.js';
import {
  anyPrefixScanRequest,
  type CachedChat,
  cachedChat,
  providerEndpoint,
  TTL_KEY_MISSING,
  ttlOf,
  whyNoTtl,
} from '../scenarios/cached-chat.js';
import { chatResult } from '../scenarios/chat-result.js';
import type { Chat } from '../scenarios/identity-chat.js';
import { queryRedis } from '../scenarios/redis.js';
import type { PrefixIsolationKind } from './kind.js';

interface SentChat extends CachedChat {
  /** The cache key without its prefix. */
  readonly bare: string;
  /** The neighbour's declared response prefix, if it differs from ours. It is looked up first. */
  readonly theirs: string | undefined;
}

/** Returns the provider endpoint that is part of the cache key, or '' if only the neighbour's database has it. */
function* neighbourEndpoint(ctx: CheckContext, to: Destination, { model }: Chat): Judging<string> {
  if (model.kind !== 'provider') return '';
  const endpoint = yield* attempt(providerEndpoint(ctx, to, model.id));
  return endpoint.kind === 'value' ? endpoint.value.value : '';
}

/** Sends a chat through the neighbour and looks for its cached response in our Redis. Ends the test case if it cannot be sent. */
function* chatThrough(ctx: CheckContext, redis: RedisTarget, { name, probe, responsePrefix }: Neighbour): Judging<SentChat> {
  const model = probe === undefined ? undefined : ctx.contract.parseModel(probe.model);
  if (probe === undefined || model === undefined) return end(needMissing('a model', `the probe of ${name} does not name a valid model`));
  const to: Destination = { kind: 'neighbour', name };
  const chat: Chat = { identity: probe.identity, model };
  const bare = cacheKeyOf(ctx, { to, ...chat }, yield* neighbourEndpoint(ctx, to, chat));
  const theirs = responsePrefix === redis.responsePrefix ? undefined : responsePrefix;
  const ours = redis.responsePrefix + bare;
  // In a healthy setup their key appears immediately, so it is awaited first and our key is read only once.
  const entries =
    theirs === undefined
      ? [{ key: ours, until: { kind: 'key-exists' as const } }]
      : [
          { key: theirs + bare, until: { kind: 'key-exists' as const } },
          { key: ours, until: { kind: 'once' as const } },
        ];
  return { bare, theirs, ...(yield* cachedChat(ctx, to, chat, entries)) };
}

/** Scans Redis for the response after it was found under neither of the expected keys. */
function* judgeElsewhere(
  redis: RedisTarget,
  neighbour: Neighbour,
  { bare, bracket, chat }: SentChat,
): Judging<TestResult<PrefixIsolationKind>> {
  const scan = anyPrefixScanRequest(bare);
  const { keys = [] } = yield* queryRedis(scan);
  const evidence = [bracket.key, chat.key, scan.key];
  const { name: environment, responsePrefix: theirs } = neighbour;
  const { responsePrefix: prefix } = redis;
  const isOurs = keys.some((key) => key.startsWith(prefix) && key.startsWith('endpoint:', prefix.length));
  if (isOurs && theirs !== prefix)
    return fail('writes-into-ours', `${environment} writes its responses under our prefix ${prefix}`, evidence, { environment, prefix });
  const foundUnder = keys.map((key) => key.split('endpoint:')[0] ?? '');
  if (theirs !== undefined && foundUnder.includes(theirs))
    return pass(`${environment} writes its responses under its own prefix`, evidence, { environment, prefix: theirs });
  const [other] = foundUnder;
  if (theirs === undefined && other !== undefined)
    return pass(`${environment} writes its responses under ${other}, not under ours`, evidence, { environment, prefix: other });
  const reason =
    other === undefined
      ? `the response of ${environment} is nowhere in our Redis`
      : `${environment} writes under ${other}, which differs from the cluster file`;
  return unknown('inconclusive', reason, evidence, { environment, because: other === undefined ? 'nowhere' : 'elsewhere', foundUnder });
}

/** Turns a neighbour's failure into an inconclusive result, because it is not a failure of this cluster. */
const asNeighbourProblem = (environment: string, result: TestResult<PrefixIsolationKind>): TestResult<PrefixIsolationKind> =>
  result.status === 'fail'
    ? unknown('inconclusive', `${environment} could not be probed: ${result.reason}`, result.evidence, {
        environment,
        because: 'neighbour',
        chat: result.code,
      })
    : result;

/** Tests that a neighbour (another environment on the same Redis) does not cache its responses under this cluster's prefix. */
export function* judgeNeighbour(ctx: CheckContext, redis: RedisTarget, neighbour: Neighbour): Judging<TestResult<PrefixIsolationKind>> {
  const { name: environment } = neighbour;
  const tried = yield* attempt(chatThrough(ctx, redis, neighbour));
  if (tried.kind === 'ended') return asNeighbourProblem(environment, tried.verdict);
  const sent = tried.value;
  const unanswered = withoutResponse(sent.bracket, sent.outcome);
  if (unanswered !== undefined) return unanswered;
  const chat = yield* chatResult(ctx, sent.chat);
  if (chat.status !== 'pass') return asNeighbourProblem(environment, chat);
  const evidence = [sent.bracket.key, sent.chat.key];
  const ourEntryIndex = sent.bracket.after.length - 1;
  const ourTtl = ttlOf(sent, ourEntryIndex);
  if (ourTtl === undefined) return withData(whyNoTtl(sent, ourEntryIndex), { environment });
  const { responsePrefix: prefix } = redis;
  if (ourTtl !== TTL_KEY_MISSING)
    return fail('writes-into-ours', `${environment} writes its responses under our prefix ${prefix}`, evidence, { environment, prefix });
  const theirTtl = sent.theirs === undefined ? undefined : ttlOf(sent);
  if (theirTtl !== undefined && theirTtl !== TTL_KEY_MISSING)
    return pass(`${environment} writes its responses under its own prefix`, evidence, {
      environment,
      prefix: neighbour.responsePrefix ?? '',
    });
  return yield* judgeElsewhere(redis, neighbour, sent);
}
