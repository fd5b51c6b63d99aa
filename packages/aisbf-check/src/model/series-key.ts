import { digest } from './key.js';
import type { BracketRequest, ConvergenceRequest, ProbeRequest } from './probe-request.js';

const keysOf = (requests: readonly ProbeRequest[]): readonly string[] => requests.map(({ key }) => key);

/** The reads in `meanwhile` change nothing, so they are not part of the key. */
export function bracketKey(
  title: string,
  { setup, before, stimuli, after, teardown }: Pick<BracketRequest, 'setup' | 'before' | 'stimuli' | 'after' | 'teardown'>,
): string {
  const parts = [setup, before, stimuli, after.map(({ read }) => read), teardown];
  return `${title} #${digest(parts.map(keysOf))}`;
}

export function convergenceKey(
  title: string,
  { setup, changes, teardown }: Pick<ConvergenceRequest, 'setup' | 'changes' | 'teardown'>,
): string {
  const changeKeys = changes.map(({ name, make, watchers, withinMs }) => {
    const pollRequests = watchers.map(({ ask }) => ask);
    return [name, make.key, withinMs, keysOf(pollRequests)];
  });
  return `${title} #${digest([keysOf(setup), changeKeys, keysOf(teardown)])}`;
}
