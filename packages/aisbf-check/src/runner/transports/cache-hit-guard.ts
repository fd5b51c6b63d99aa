import { groupBy, isEqual } from 'es-toolkit';
import { keyForChat, messagesHashIn, messagesHashOf, possibleKeysOf, routeOfKey } from '../../contracts/cache-key.js';
import { declaresSeveralWorkers } from '../../engine/choices.js';
import { redisRequest } from '../../engine/probes/redis.js';
import type { Outcome, RedisResponse } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest, RedisRequest } from '../../model/probe-request.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import type { Session } from '../session.js';
import { withSecretsInRequest } from './step-secrets.js';

// A chat without a cache marker that misses the response cache creates an entry, and applications then get the answer of a test.

/** The entry must outlive a short wait for a rate limit, and the way of the chat to a busy node. */
const MIN_TTL_SECONDS = 15;
const TTL_NO_EXPIRY = -1;
const TTL_KEY_MISSING = -2;

const uncertain = (why: string): Outcome => withheldOutcome('may-fill-cache', why);

async function read(session: Session, op: RedisRequest['op']): Promise<RedisResponse | undefined> {
  const outcome = session.ledgers.redisFailure ?? (await session.redis.send(redisRequest(op), Number.POSITIVE_INFINITY));
  return outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer : undefined;
}

const UNREADABLE = uncertain('Redis could not be searched; let redis.url send SCAN and TTL');
const UNKNOWN_READER = uncertain('the chat is not pinned to one process; add a spec with cache: allow');
const INCOMPLETE = uncertain('Redis is too large to search for entries with other parameters; raise limits.maxScannedKeys');

/** These chats are the last of a run, so one scan serves them all. */
const scanOnce = memoizePerObject(async (session: Session) => {
  const scan = await read(session, { name: 'scan', pattern: '*|msgs:*' });
  return scan && { keysByText: groupBy(scan.keys ?? [], messagesHashIn), isTruncated: scan.truncated };
});

interface Entries {
  readonly keys: readonly string[];
  /** Why Redis may hold further ones. */
  readonly gap?: Outcome;
}

async function scanForText(session: Session, chat: unknown): Promise<Entries> {
  const scan = await scanOnce(session);
  if (scan === undefined) return { keys: [], gap: UNREADABLE };
  return { keys: scan.keysByText[messagesHashOf(chat)] ?? [], ...(scan.isTruncated && { gap: INCOMPLETE }) };
}

/** The computed key is wrong if the node has another prefix, or adds a token limit. */
async function entriesOf(session: Session, chat: unknown, endpoint = ''): Promise<Entries> {
  for (const unprefixed of possibleKeysOf(chat, endpoint)) {
    const key = `${session.cluster.redis?.responsePrefix ?? ''}${unprefixed}`;
    const ttl = (await read(session, { name: 'ttl', key }))?.ttl;
    if (ttl === undefined) break;
    if (ttl !== TTL_KEY_MISSING) return { keys: [key] };
  }
  return scanForText(session, chat);
}

/**
 * Skips a chat without a marker, unless the cache is certain to answer it. The entry of the same chat with a marker shows that the node
 * uses the declared Redis, and under which key: only the hash of the text and the token limit differ.
 * @param markedKey the probe key of that chat
 */
export async function skipUnlessCacheHit(session: Session, request: HttpRequest, markedKey: string): Promise<Outcome | undefined> {
  const marked = session.responses.get(markedKey)?.question;
  if (marked?.kind !== 'http' || !isEqual(marked.to, request.to)) return UNKNOWN_READER;
  const markedBody = withSecretsInRequest(marked, session.redactor).body;
  const { body } = withSecretsInRequest(request, session.redactor);
  const ofMarked = await entriesOf(session, markedBody, request.step?.cacheEndpoint);
  const [template] = ofMarked.keys;
  if (template === undefined)
    return ofMarked.gap ?? uncertain('the node caches no response to that chat in the declared Redis; add a spec with cache: allow');
  const key = keyForChat(template, body);
  const ttl = (await read(session, { name: 'ttl', key }))?.ttl;
  if (ttl === undefined) return UNREADABLE;
  if (ttl === TTL_KEY_MISSING) {
    const { keys, gap } = await scanForText(session, body);
    const hasOtherParameters = keys.some((other) => routeOfKey(other) === routeOfKey(key));
    return hasOtherParameters
      ? uncertain("that text is cached with other parameters; give the spec the application's temperature, max_tokens and tools")
      : (gap ?? withheldOutcome('not-cached', 'the cache holds no response to this text'));
  }
  if (ttl !== TTL_NO_EXPIRY && ttl < MIN_TTL_SECONDS)
    return uncertain('the cached response was about to expire; run again, or add "cache: allow"');
  const { to, chat } = request;
  if (to.kind !== 'node' || declaresSeveralWorkers(session.cluster, to.id)) return UNKNOWN_READER;
  // An autoselect whose own caching is off adds its token limit before its rotation reads the cache.
  const addsLimitFirst = chat?.kind === 'autoselect' && !ofMarked.keys.includes(keyForChat(template, markedBody));
  return addsLimitFirst ? uncertain('the autoselect adds a token limit; give the spec max_tokens') : undefined;
}
