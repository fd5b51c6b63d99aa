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
