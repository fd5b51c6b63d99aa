import type { RootTraffic } from '../../../engine/balancer/root-traffic.js';
import { notEvaluated, worst } from '../../../engine/results.js';
import type { ProbeResult } from '../../../model/test-result.js';

export function noTrafficResult({ sent }: RootTraffic): ProbeResult {
  const results = sent.flatMap(({ result }) => result ?? []);
  return worst(results) ?? notEvaluated('withheld', 'the balancer was not probed', [], { because: 'not-asked' });
}
