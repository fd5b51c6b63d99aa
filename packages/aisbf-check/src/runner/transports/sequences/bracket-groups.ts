import type { BracketRequest } from '../../../model/probe-request.js';

/**
 * Groups the brackets that share a stimulus, directly or through another bracket. The group sends that request only once, because a second
 * copy might be served from a cache and leave no trace in the store.
 */
export function bracketGroups(brackets: readonly BracketRequest[]): readonly (readonly BracketRequest[])[] {
  const groupOfStimulus = new Map<string, Set<BracketRequest>>();
  const groups = new Set<Set<BracketRequest>>();
  for (const bracket of brackets) {
    // The bracket starts a new group, which absorbs every earlier group that has one of its stimuli.
    const merged = new Set([bracket]);
    groups.add(merged);
    for (const { key } of bracket.stimuli) {
      const existing = groupOfStimulus.get(key);
      if (existing && existing !== merged) {
        groups.delete(existing);
        for (const other of existing) {
          merged.add(other);
          for (const stimulus of other.stimuli) groupOfStimulus.set(stimulus.key, merged);
        }
      }
      groupOfStimulus.set(key, merged);
    }
  }
  return [...groups].map((group) => [...group]);
}
