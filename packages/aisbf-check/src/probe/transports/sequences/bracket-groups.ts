import type { BracketRequest } from '../../../model/probe-request.js';

/**
 * Brackets that share a stimulus, together: it is sent once, between the reads of all of them. (Sent again, it might be answered from
 * a cache and leave no trace.)
 */
export function bracketGroups(brackets: readonly BracketRequest[]): readonly (readonly BracketRequest[])[] {
  const groupOfStimulus = new Map<string, Set<BracketRequest>>();
  const groups = new Set<Set<BracketRequest>>();
  for (const bracket of brackets) {
    const merged = new Set([bracket]);
    groups.add(merged);
    for (const { key } of bracket.stimuli) {
      const met = groupOfStimulus.get(key);
      if (met && met !== merged) {
        groups.delete(met);
        for (const other of met) {
          merged.add(other);
          for (const stimulus of other.stimuli) groupOfStimulus.set(stimulus.key, merged);
        }
      }
      groupOfStimulus.set(key, merged);
    }
  }
  return [...groups].map((group) => [...group]);
}
