import { digest } from './key.js';
import type { BracketRequest, ConvergenceRequest, ProbeRequest } from './probe-request.js';

// A probe is a request that a check sends, and its key identifies it in the run record. This file builds the keys of probes with several steps.

const keysOf = (requests: readonly ProbeRequest[]): readonly string[] => requests.map(({ key }) => key);

/**
 * Returns the key of a `bracket` probe, which reads MySQL or Redis before and after some HTTP requests (`stimuli`).
 * The probe may also read during those requests. Such reads change nothing, so they are not part of the key.
 */
export function bracketKey(
  title: string,
  { setup, before, stimuli, after, teardown }: Pick<BracketRequest, 'setup' | 'before' | 'stimuli' | 'after' | 'teardown'>,
): string {
  const parts = [setup, before, stimuli, after.map(({ read }) => read), teardown];
  return `${title} #${digest(parts.map(keysOf))}`;
}

/** Returns the key of a `convergence` probe, which makes changes and polls the nodes until they show the changes. */
export function convergenceKey(
  title: string,
  { setup, changes, teardown }: Pick<ConvergenceRequest, 'setup' | 'changes' | 'teardown'>,
): string {
  const changeKeys = changes.map(({ name, make: changeRequest, watchers, withinMs }) => {
    const pollRequests = watchers.map(({ ask }) => ask);
    return [name, changeRequest.key, withinMs, keysOf(pollRequests)];
  });
  return `${title} #${digest([keysOf(setup), changeKeys, keysOf(teardown)])}`;
}
