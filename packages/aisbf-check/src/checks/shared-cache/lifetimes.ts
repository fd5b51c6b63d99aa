import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging, type Responses } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, notApplicable } from '../core/results.js';
import { shared } from '../core/shared.js';
import type { SharedCacheKind } from './kind.js';

/** Equal settings show nearly equal lifetimes. */
const MUCH_SHORTER = 0.7;
const ALIKE = 0.9;

/** Seconds that an entry lives. */
interface Lifetime {
  /** As Redis said when it was looked for. */
  readonly left: number;
  /** With what may have passed since it was written: a slow node's response comes long after that. */
  readonly most: number;
}

/** How long the entries of each node live, as far as this run has seen any; nothing is sent for it. */
function lifetimesIn(ctx: CheckContext, responses: Responses): ReadonlyMap<string, Lifetime> {
  const prefix = ctx.cluster.redis?.responsePrefix ?? '';
  const seen = new Map<string, Lifetime>();
  for (const { question: request, outcome, atMs, durationMs } of responses.all()) {
    const { node, entry } = request.factors;
    if (request.kind !== 'bracket' || node === undefined || entry !== 'direct') continue;
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') continue;
    // A chat that was sent before is not sent again for it: its entry is as old as that chat.
    const writtenMs = Math.min(atMs, ...request.stimuli.map(({ key }) => responses.get(key)?.atMs ?? atMs));
    for (const [at, { read }] of request.after.entries()) {
      if (read.kind !== 'redis' || read.op.name !== 'ttl' || !read.op.key.startsWith(prefix)) continue;
      const found = outcome.answer.after[at]?.outcome;
      const left = found?.kind === 'answered' && found.answer.kind === 'redis' ? (found.answer.ttl ?? 0) : 0;
      if (left > (seen.get(node)?.left ?? 0)) seen.set(node, { left, most: left + (atMs + durationMs - writtenMs) / 1000 });
    }
  }
  return seen;
}

const lifetimes = shared(
  () => '',
  function* (ctx, _: undefined) {
    return lifetimesIn(ctx, yield* afterAll());
  },
);

/** A chat that another check sent long ago has no entry any more, where those of other nodes do not live that long either. */
function* unlessExpired(ctx: CheckContext, node: string, missing: TestResult<SharedCacheKind>): Judging<TestResult<SharedCacheKind>> {
  const responses = yield* afterAll();
  const [look, chat] = missing.evidence.map((key) => responses.get(key));
  const others = [...lifetimesIn(ctx, responses).values()].map(({ left }) => left);
  if (look === undefined || chat === undefined || others.length === 0 || look.atMs - chat.atMs < 1000 * Math.max(...others)) return missing;
  return notApplicable('inconclusive', `the entry of ${node} expired before it was looked for`, missing.evidence, { because: 'expired' });
}

/**
 * Holds the lifetime of a node's entries against those of the others: one that expires sooner is within the declared limit, and no hit for the
 * others. Only where two others agree is it this node that differs.
 */
export function* judgeLifetime(
  ctx: CheckContext,
  node: string,
  written: TestResult<SharedCacheKind>,
): Judging<TestResult<SharedCacheKind>> {
  if (written.code === 'key-nowhere') return yield* unlessExpired(ctx, node, written);
  if (written.status !== 'pass' || probedNodes(ctx.cluster).length < 3) return written;
  const all = yield* lifetimes(ctx, undefined);
  const own = all.get(node);
  const others = [...all].filter(([other]) => other !== node).map(([, { left }]) => left);
  const usual = Math.max(0, ...others);
  const alike = others.filter((life) => life >= ALIKE * usual).length;
  if (own === undefined || own.most >= MUCH_SHORTER * usual || alike < 2 || alike * 2 <= others.length) return written;
  const ttl = own.left;
  const reason = `the entry of a chat through ${node} lives ${ttl} s, those of other nodes ${usual} s`;
  return fail('ttl-too-short', reason, written.evidence, { ttl, usual });
}
