import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, type Responses } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { redisResponseOf, stepResultsOf } from '../../../engine/outcomes.js';
import { fail, notApplicable } from '../../../engine/results.js';
import { oncePerRun } from '../../../engine/shared.js';
import type { Observation } from '../../../model/observation.js';
import type { ReadRequest } from '../../../model/probe-request.js';
import type { CacheResult } from './kind.js';

/** A TTL below this share of the usual TTL is too short. */
const TOO_SHORT_RATIO = 0.7;
/** A cluster of 2 nodes is not compared, because either node may have the intended TTL. */
const MIN_NODES = 3;

/** The TTL of a cache entry, in seconds. */
interface Lifetime {
  /** The TTL that Redis reported. */
  readonly remaining: number;
  /** The most that the TTL can have been when the entry was written: `remaining` plus the time since its chat was sent. */
  readonly upperBound: number;
}

/**
 * Revises the result of a node's write test, which looks for a chat's entry in Redis, with the TTLs that the whole run has seen.
 * A missing entry may only have expired. An entry that passed may have a much shorter TTL than those of the other nodes.
 */
export function* judgeLifetime(ctx: CheckContext, node: string, writeResult: CacheResult): Judging<CacheResult> {
  const isEntryMissing = writeResult.code === 'key-nowhere';
  if (isEntryMissing) return yield* withdrawIfExpired(ctx, node, writeResult);
  const canCompare = writeResult.status === 'pass' && probedNodes(ctx.cluster).length >= MIN_NODES;
  return canCompare ? yield* failIfMuchShorter(ctx, node, writeResult) : writeResult;
}

/**
 * Withdraws the failure for a missing entry if its chat was already older than the longest TTL of any node when the entry was looked up.
 *
 * @example Entries live for 5 s. Another check sent the chat, and the entry was looked up 8 s later. The result is not applicable.
 */
function* withdrawIfExpired(ctx: CheckContext, node: string, failure: CacheResult): Judging<CacheResult> {
  // `afterAll` waits until the other test cases have sent their probes, and returns all responses.
  const responses = yield* afterAll();
  // The evidence lists the keys of probes: first the one that looked the entry up, and then the chat.
  const [lookup, chat] = failure.evidence.map((key) => responses.get(key));
  if (lookup === undefined || chat === undefined) return failure;
  const ttls = [...longestLifetimeByNode(ctx, responses).values()].map(({ remaining }) => remaining);
  // If no node has an entry, nothing shows how long entries live.
  if (ttls.length === 0) return failure;
  const ageAtLookupMs = lookup.atMs - chat.atMs;
  if (ageAtLookupMs < 1000 * Math.max(...ttls)) return failure;
  return notApplicable('inconclusive', `the entry of ${node} expired before it was looked for`, failure.evidence, { because: 'expired' });
}

/**
 * Fails a node whose entries live much shorter than those of the others. Such a TTL is allowed, but causes cache misses on every node.
 *
 * @example The entries of `aisbf-1` and `aisbf-2` live for 600 s, and that of `aisbf-3` for 95 s. That is below 70% of 600: `ttl-too-short`.
 */
function* failIfMuchShorter(ctx: CheckContext, node: string, passed: CacheResult): Judging<CacheResult> {
  const lifetimeByNode = yield* lifetimesAfterAllChats(ctx);
  const lifetime = lifetimeByNode.get(node);
  if (lifetime === undefined) return passed;
  const otherLifetimes = [...lifetimeByNode].filter(([otherNode]) => otherNode !== node);
  const otherTtls = otherLifetimes.map(([, { remaining }]) => remaining);
  // The usual TTL is the longest of the other nodes, within the maximum. A TTL that is too long must not make the others look too short.
  const maxAllowed = ctx.cluster.redis?.maxTtlSeconds ?? 0;
  const usual = Math.max(0, ...otherTtls.filter((otherTtl) => otherTtl <= maxAllowed));
  // The upper bound is compared, so that an entry which was only read late does not fail its node.
  if (lifetime.upperBound >= TOO_SHORT_RATIO * usual) return passed;
  const ttl = lifetime.remaining;
  const reason = `the entry of a chat through ${node} expires after ${ttl} s, those of other nodes after ${usual} s`;
  return fail('ttl-too-short', reason, passed.evidence, { ttl, usual });
}

const lifetimesAfterAllChats = oncePerRun(function* (ctx) {
  return longestLifetimeByNode(ctx, yield* afterAll());
});

/** Returns, for each node, the longest TTL that any check has read after a chat to that node that bypassed the balancer. */
function longestLifetimeByNode(ctx: CheckContext, responses: Responses): ReadonlyMap<string, Lifetime> {
  const prefix = ctx.cluster.redis?.responsePrefix ?? '';
  const lifetimeByNode = new Map<string, Lifetime>();
  for (const observation of responses.all()) {
    const { node, entry: sentVia } = observation.question.factors;
    if (node === undefined || sentVia !== 'direct') continue;
    for (const lifetime of lifetimesReadBy(observation, prefix, responses)) {
      // A key that is missing or never expires has a negative TTL, and a failed read has 0. Neither is kept.
      const longestSoFar = lifetimeByNode.get(node)?.remaining ?? 0;
      if (lifetime.remaining > longestSoFar) lifetimeByNode.set(node, lifetime);
    }
  }
  return lifetimeByNode;
}

/** Returns the TTLs that one probe read. Only a bracket has any: a probe that sends chats (`stimuli`) and then reads a store (`after`). */
function lifetimesReadBy(
  { question: probe, outcome, atMs, durationMs }: Observation,
  prefix: string,
  responses: Responses,
): readonly Lifetime[] {
  const steps = stepResultsOf(outcome);
  if (probe.kind !== 'bracket' || steps === undefined) return [];
  // A chat that another check has already sent is reused, so its entry may be older than this probe.
  const chatTimesMs = probe.stimuli.map(({ key }) => responses.get(key)?.atMs ?? atMs);
  const earliestWriteMs = Math.min(atMs, ...chatTimesMs);
  const maxAgeSeconds = (atMs + durationMs - earliestWriteMs) / 1000;
  return probe.after.flatMap(({ read }, index) => {
    if (!readsTtlUnder(prefix, read)) return [];
    const remaining = redisResponseOf(steps.after[index]?.outcome)?.ttl ?? 0;
    return [{ remaining, upperBound: remaining + maxAgeSeconds }];
  });
}

function readsTtlUnder(prefix: string, read: ReadRequest): boolean {
  if (read.kind !== 'redis') return false;
  return read.op.name === 'ttl' && read.op.key.startsWith(prefix);
}
