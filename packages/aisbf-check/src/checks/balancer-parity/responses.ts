import type { TestResult } from '../../model/test-result.js';
import { FEWEST_SLOW, slownessOf } from '../../patterns/slowness.js';
import type { CheckContext } from '../core/check.js';
import { probedNodes } from '../core/nodes.js';
import { fail, pass, unknown, withData } from '../core/results.js';
import { requestsToMeetAll } from '../scenarios/balancer-roots.js';
import type { RootRequest } from '../scenarios/root-request.js';
import type { BalancedRequest, RootTraffic } from '../scenarios/root-traffic.js';
import { compare, rateOf } from './comparison.js';
import type { BalancerParityKind } from './kind.js';
import { nothingCame, tally } from './tally.js';

const outcomeName = ({ http, verdict }: BalancedRequest): string =>
  http === undefined ? (verdict?.data.class ?? 'no response') : String(http.status);

function byNode(balanced: readonly BalancedRequest[]): BalancerParityKind['data']['byNode'] {
  const names = [...new Set(balanced.flatMap(({ served }) => served?.node ?? []))].toSorted();
  return Object.fromEntries(
    names.map((name) => {
      const own = balanced.filter(({ served }) => served?.node === name);
      const { failed, of } = rateOf(own);
      return [name, { failed, of, ...(own.some(({ served }) => served?.by === 'effect') ? { by: 'effect' as const } : {}) }];
    }),
  );
}

/** Upstreams that no declared node is: by their names, or unnamed ones that respond as no node does while others respond as nodes do. */
function strangersOf({ balanced, maybeNodes }: RootTraffic): readonly string[] {
  const named = balanced.flatMap(({ http }) => {
    const { raw, node } = http?.servedBy ?? {};
    return raw === undefined || node !== undefined || maybeNodes.has(raw) ? [] : [raw];
  });
  const good = balanced.filter(({ http, verdict }) => http !== undefined && verdict === undefined);
  const foreign = good.filter(({ http, isForeign }) => http?.servedBy === undefined && isForeign);
  return foreign.length === good.length ? named : [...named, ...foreign.map(() => 'an upstream without a name')];
}

/** Whether not one response came through the balancer in time, though each node responds many times as fast. */
function laterThanEveryNode({ balanced, direct }: RootTraffic): { readonly ms: number; readonly directMs: number } | undefined {
  const spansOf = (sent: readonly RootRequest[]) =>
    sent.flatMap(({ fromMs, http }) => (http ? { fromMs, toMs: fromMs + http.headersMs } : []));
  const own = spansOf(balanced);
  const slow = [...direct.values()].flatMap((sent) => slownessOf(own, spansOf(sent), { fewest: 1 }) ?? []);
  return slow[0] && slow.length === direct.size
    ? { ms: slow[0].ms, directMs: Math.max(...slow.map(({ othersMs }) => othersMs)) }
    : undefined;
}

/** Enough responses, of more than one node: what they have in common is not the link to one of them. */
const isFromSeveral = (balanced: readonly BalancedRequest[]): boolean =>
  balanced.length >= FEWEST_SLOW && new Set(balanced.flatMap(({ served }) => served?.node ?? [])).size > 1;

/** Whether the balancer responds to every request, and with nodes of the cluster file only. */
export function judgeResponses(ctx: CheckContext, traffic: RootTraffic): TestResult<BalancerParityKind> {
  const { balanced } = traffic;
  if (balanced.length === 0) return nothingCame(traffic);
  const evidence = balanced.map(({ request }) => request.key);
  const { failed, of } = rateOf(balanced);
  const unanswered = balanced.find(({ http }) => http === undefined)?.verdict;
  if (unanswered !== undefined && balanced.every(({ http }) => http === undefined))
    return withData<BalancerParityKind>(unanswered, { failed, of });
  const { words, data: comparison } = compare(ctx, traffic);
  const statuses = tally(balanced.filter(({ verdict }) => verdict !== undefined).map(outcomeName));
  const data = { failed, of, ...comparison, statuses, byNode: byNode(balanced) };
  const upstreams = tally(strangersOf(traffic));
  const names = Object.keys(upstreams);
  if (names.length > 0) {
    const failures = failed === 0 ? '' : `; ${failed} of ${of} failed (${words})`;
    const reason = `the balancer sends requests to ${names.join(', ')}, which is not in the cluster file${failures}`;
    return fail('unknown-upstream', reason, evidence, { ...data, upstreams, respondAsNodes: !balanced.some(({ isForeign }) => isForeign) });
  }
  if (failed > 0) return fail('balancer-failed', `${failed} of ${of} requests through the balancer failed (${words})`, evidence, data);
  const hasMetAll = of >= requestsToMeetAll(probedNodes(ctx.cluster).length);
  const slow = hasMetAll || isFromSeveral(balanced) ? laterThanEveryNode(traffic) : undefined;
  if (slow !== undefined) {
    const reason = `the quickest of ${of} responses through the balancer took ${slow.ms} ms; directly each node responds within ${slow.directMs} ms`;
    return fail('too-slow', reason, evidence, { ...data, ...slow, failed: of });
  }
  if (!hasMetAll)
    return unknown('inconclusive', 'too few requests through the balancer for a result', evidence, {
      ...data,
      because: 'too-few-requests',
    });
  return pass(`all ${of} requests through the balancer got the expected response`, evidence, data);
}
