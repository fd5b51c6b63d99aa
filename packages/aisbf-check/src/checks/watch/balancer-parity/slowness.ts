import { fail } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { isSlow } from '../../../patterns/slow-thresholds.js';
import { detectConstantSlowness, MIN_SLOW_RESPONSES } from '../../../patterns/slowness.js';
import { countSeparateIncidents, netLengthMs, spanLengthMs, type TimeSpan } from '../../../patterns/time-spans.js';
import type { BalancerParityKind } from './kind.js';

const quickestMs = (spans: readonly TimeSpan[], lengthMs = spanLengthMs): number =>
  Math.round(spans.reduce((least, span) => Math.min(least, lengthMs(span)), Infinity));

/** Fails if even the quickest response through the balancer is many times slower than every node. */
export function slowerThanEveryNode(
  viaBalancer: readonly TimeSpan[],
  byNode: readonly (readonly TimeSpan[])[],
  evidence: readonly string[],
): TestResult<BalancerParityKind> | undefined {
  const ms = quickestMs(viaBalancer);
  const isLasting = countSeparateIncidents(viaBalancer) >= MIN_SLOW_RESPONSES;
  const quickerMs = byNode.flatMap((direct) => {
    const meanwhile = detectConstantSlowness(viaBalancer, direct, { minResponses: 1 });
    // The chats of applications delay some direct reads, so a long and lasting delay is compared with those of any time.
    const isSlowerAtAnyTime = isSlow(quickestMs(viaBalancer, netLengthMs), 'responseOnBusyMachine', quickestMs(direct, netLengthMs));
    if (meanwhile === undefined) return isLasting && isSlowerAtAnyTime ? quickestMs(direct) : [];
    return meanwhile.othersMs;
  });
  if (byNode.length === 0 || quickerMs.length < byNode.length) return undefined;
  const [of, directMs] = [viaBalancer.length, Math.max(...quickerMs)];
  const reason = `the fastest of ${of} responses through the balancer took ${ms} ms; each node responds directly within ${directMs} ms`;
  const distanceMs = ms - quickestMs(viaBalancer, netLengthMs);
  return fail('too-slow', reason, evidence, { ms, directMs, ...(distanceMs > 0 && { distanceMs }), failed: of, of });
}
