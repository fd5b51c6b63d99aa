import { digest } from './key.js';
import type { BracketRequest, ConvergenceRequest, ProbeRequest } from './probe-request.js';

// A probe is a request that a check sends, and its key identifies it in the run record. This file builds the keys of probes with several steps.

const keysOf = (requests: readonly ProbeRequest[]): readonly string[] => requests.map(({ key }) => key);

/**
 * Returns the key of a bracket, a probe that reads a store before and after some HTTP requests (the stimuli). The key covers all steps but
 * the reads that run during the stimuli, because those reads do not change what the probe does.
 */
export function bracketKey(
  title: string,
  { setup, before, stimuli, after, teardown }: Pick<BracketRequest, 'setup' | 'before' | 'stimuli' | 'after' | 'teardown'>,
): string {
  const parts = [setup, before, stimuli, after.map(({ read }) => read), teardown];
  return `${title} #${digest(parts.map(keysOf))}`;
}

/** Returns the key that identifies a convergence, a probe that makes changes and polls the nodes until they show them. */
export function convergenceKey(
  title: string,
  { setup, changes, teardown }: Pick<ConvergenceRequest, 'setup' | 'changes' | 'teardown'>,
): string {
  const changeKeys = changes.map(({ name, make, watchers, withinMs }) => [
    name,
    make.key,
    withinMs,
    keysOf(watchers.map(({ ask: pollRequest }) => pollRequest)),
  ]);
  return `${title} #${digest([keysOf(setup), changeKeys, keysOf(teardown)])}`;
}
