import type { Effect } from '../../model/effect.js';
import type { BracketRequest, Factors } from '../../model/probe-request.js';
import { bracketKey } from '../../model/series-key.js';

/** Describes a bracket: one probe that reads MySQL or Redis before and after some HTTP requests, to observe their side effect. */
export interface BracketOptions {
  readonly title: string;
  /** The effect (read, spend tokens or write) decides which permission the probe needs. */
  readonly effect: Effect;
  /** The attributes (node, identity and so on) by which the diagnosis groups results. */
  readonly factors?: Factors;
  readonly setup?: BracketRequest['setup'];
  readonly before?: BracketRequest['before'];
  /** The HTTP requests under test. */
  readonly stimuli: BracketRequest['stimuli'];
  /** Reads that run while the requests under test are in flight. */
  readonly meanwhile?: BracketRequest['meanwhile'];
  readonly after?: BracketRequest['after'];
  readonly teardown?: BracketRequest['teardown'];
}

/** Builds a bracket. The runner executes `setup`, reads `before`, sends the `stimuli`, reads `after`, and cleans up with `teardown`. */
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
