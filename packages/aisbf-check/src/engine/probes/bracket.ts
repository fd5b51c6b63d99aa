import type { Effect } from '../../model/effect.js';
import type { BracketRequest, Factors } from '../../model/probe-request.js';
import { bracketKey } from '../../model/series-key.js';

export interface BracketOptions {
  readonly title: string;
  readonly effect: Effect;
  readonly factors?: Factors;
  readonly setup?: BracketRequest['setup'];
  readonly before?: BracketRequest['before'];
  readonly stimuli: BracketRequest['stimuli'];
  readonly meanwhile?: BracketRequest['meanwhile'];
  readonly after?: BracketRequest['after'];
  readonly teardown?: BracketRequest['teardown'];
}

/**
 * Builds a bracket: one probe that surrounds HTTP requests (`stimuli`) with steps on MySQL or Redis. The runner sends `setup`, `before`,
 * `stimuli`, `after` and `teardown` in this order, and it sends `teardown` even if an earlier step failed.
 *
 * @example Count the usage rows (`before`), send a chat (`stimuli`), and wait until the count has risen by 1 (`after`).
 */
export function bracketRequest({
  title,
  effect,
  factors = {},
  setup = [],
  before = [],
  stimuli,
  meanwhile = [],
  after = [],
  teardown = [],
}: BracketOptions): BracketRequest {
  const steps = { setup, before, stimuli, after, teardown };
  const concurrentSteps = meanwhile.length === 0 ? {} : { meanwhile };
  return { kind: 'bracket', key: bracketKey(title, steps), effect, factors, ...steps, ...concurrentSteps };
}
