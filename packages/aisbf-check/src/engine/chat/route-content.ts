import type { Cluster } from '../../cluster-file/cluster.js';
import { interpretResponse } from '../../contracts/reading.js';
import { matchEach, orSlowPattern } from '../../contracts/user-pattern.js';
import type { BeforeRedaction, RecordedOutcome } from '../../model/before-redaction.js';
import { digest } from '../../model/key.js';
import type { Observation } from '../../model/observation.js';

const outcomeName = (pattern: string): string => `content ${digest(pattern)}`;

/** True if a reply matches the `expect.content` of a route. The outcome on the real reply counts, if the run has recorded one. */
export function matchesContent({ question, outcome, beforeRedaction }: Observation, pattern: string): boolean {
  const recorded = beforeRedaction?.outcomes[outcomeName(pattern)];
  if (recorded !== undefined) return recorded.kind === 'met';
  const { text = '' } = interpretResponse(question, outcome).meaning;
  return matchEach(pattern.normalize(), [text.normalize()])[0] !== null;
}

/** Returns the real outcome of each `expect.content` that the redacted reply would decide differently. */
export function changedContentOutcomes(routes: Cluster['routes'], real: Observation, redacted: Observation): BeforeRedaction['outcomes'] {
  const outcomes: Record<string, RecordedOutcome> = {};
  for (const pattern of new Set(routes.flatMap(({ expect }) => expect.content ?? []))) {
    const [wasMet, isMet] = [real, redacted].map((observation) => orSlowPattern(() => matchesContent(observation, pattern)));
    if (typeof wasMet === 'boolean' && wasMet !== isMet)
      outcomes[outcomeName(pattern)] = wasMet ? { kind: 'met' } : { kind: 'mismatch', expected: pattern };
  }
  return outcomes;
}
