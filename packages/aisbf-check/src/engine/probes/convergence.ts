import type { Effect } from '../../model/effect.js';
import type { ConvergenceRequest, Factors } from '../../model/probe-request.js';
import { convergenceKey } from '../../model/series-key.js';

export interface ConvergenceOptions {
  readonly title: string;
  readonly effect: Effect;
  readonly factors?: Factors;
  readonly setup?: ConvergenceRequest['setup'];
  readonly changes: ConvergenceRequest['changes'];
  readonly teardown: ConvergenceRequest['teardown'];
  /** Requests that are sent after the teardown. Their responses are ignored. */
  readonly afterwards?: ConvergenceRequest['afterwards'];
}

export function convergenceRequest({
  title,
  effect,
  factors = {},
  setup = [],
  changes,
  teardown,
  afterwards = [],
}: ConvergenceOptions): ConvergenceRequest {
  const steps = { setup, changes, teardown };
  return { kind: 'convergence', key: convergenceKey(title, steps), effect, factors, ...steps, afterwards };
}
