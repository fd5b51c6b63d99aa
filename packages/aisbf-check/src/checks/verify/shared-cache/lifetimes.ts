import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, type Responses } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { fail, notApplicable } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { TestResult } from '../../../model/test-result.js';
import type { SharedCacheKind } from './kind.js';

/** A TTL below this share of the usual TTL is too short. */
const TOO_SHORT_RATIO = 0.7;
/** A cluster of 2 nodes is not compared, because either node may have the intended TTL. */
const MIN_NODES = 3;

/** The TTL of a cache entry, in seconds. */
interface Lifetime {
  /** The TTL that Redis reported. */
  readonly remaining: number;
  /** The highest possible initial TTL. It adds the entry's maximum age, because a slow node responds long after it wrote the entry. */
  readonly upperBound: number;
}

function lifetimesIn(ctx: CheckContext, responses: Responses): ReadonlyMap<string, Lifetime> {
  const prefix = ctx.cluster.redis?.responsePrefix ?? '';
  const lifetimeByNode = new Map<string, Lifetime>();
  for (const { question, outcome, atMs, durationMs } of responses.all()) {
    const { node, entry } = question.factors;
    if (question.kind !== 'bracket' || node === undefined || entry !== 'direct') continue;
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') continue;
    // A chat that another check has already sent is reused, so its entry is as old as that chat.
    const writtenMs = Math.min(atMs, ...question.stimuli.map(({ key }) => responses.get(key)?.atMs ?? atMs));
    for (const [index, { read }] of question.after.entries()) {
      if (read.kind !== 'redis' || read.op.name !== 'ttl' || !read.op.key.startsWith(prefix)) continue;
      const found = outcome.answer.after[index]?.outcome;
      const remaining = found?.kind === 'answered' && found.answer.kind === 'redis' ? (found.answer.ttl ?? 0) : 0;
      const maxAgeSeconds = (atMs + durationMs - writtenMs) / 1000;
      if (remaining > (lifetimeByNode.get(node)?.remaining ?? 0))
        lifetimeByNode.set(node, { remaining, upperBound: remaining + maxAgeSeconds });
    }
  }
  return lifetimeByNode;
}

const lifetimes = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined) {
    return lifetimesIn(ctx, yield* afterAll());
  },
);

/** Withdraws the failure for a missing entry if the entry may have expired: its chat is older than the TTL of every other node's entries. */
function* unlessExpired(
  ctx: CheckContext,
  node: string,
  missingEntryResult: TestResult<SharedCacheKind>,
): Judging<TestResult<SharedCacheKind>> {
  const responses = yield* afterAll();
  const [lookup, chat] = missingEntryResult.evidence.map((key) => responses.get(key));
  const otherTtls = [...lifetimesIn(ctx, responses).values()].map(({ remaining }) => remaining);
  if (lookup === undefined || chat === undefined || otherTtls.length === 0) return missingEntryResult;
  const ageAtLookupMs = lookup.atMs - chat.atMs;
  if (ageAtLookupMs < 1000 * Math.max(...otherTtls)) return missingEntryResult;
  return notApplicable('inconclusive', `the entry of ${node} expired before it was looked for`, missingEntryResult.evidence, {
    because: 'expired',
  });
}

/**
 * Compares the TTL of a node's cache entries with the TTL of the other nodes. A much shorter TTL is within the declared maximum, but causes
 * cache misses on the other nodes.
 *
 * @param writeResult the result of the test that the node writes to the cache. It is returned unchanged if the TTLs show nothing new.
 */
export function* judgeLifetime(
  ctx: CheckContext,
  node: string,
  writeResult: TestResult<SharedCacheKind>,
): Judging<TestResult<SharedCacheKind>> {
  if (writeResult.code === 'key-nowhere') return yield* unlessExpired(ctx, node, writeResult);
  if (writeResult.status !== 'pass' || probedNodes(ctx.cluster).length < MIN_NODES) return writeResult;
  const lifetimeByNode = yield* lifetimes(ctx, undefined);
  const lifetime = lifetimeByNode.get(node);
  const otherTtls = [...lifetimeByNode].filter(([other]) => other !== node).map(([, { remaining }]) => remaining);
  const usual = Math.max(0, ...otherTtls.filter((otherTtl) => otherTtl <= (ctx.cluster.redis?.maxTtlSeconds ?? 0)));
  if (lifetime === undefined || lifetime.upperBound >= TOO_SHORT_RATIO * usual) return writeResult;
  const ttl = lifetime.remaining;
  const reason = `the entry of a chat through ${node} lives ${ttl} s, those of other nodes ${usual} s`;
  return fail('ttl-too-short', reason, writeResult.evidence, { ttl, usual });
}
