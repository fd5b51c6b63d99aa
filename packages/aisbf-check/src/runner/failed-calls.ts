import { uniqBy } from 'es-toolkit';
import { wasReset } from '../engine/chat/member-reset.js';
import { chatResultOf, countsAgainstProvider, isUncounted } from '../engine/guard/chat-result.js';
import type { FailedCall } from '../engine/guard/provider-guard.js';
import { possibleTargetsOf } from '../engine/nodes.js';
import type { RunRecord } from '../record/events.js';

/** A later run avoids these pairs of node and provider, because further failures would start a cooldown. */
export function failedCalls({ started, observations }: Pick<RunRecord, 'started' | 'observations'>): readonly FailedCall[] {
  const calls = observations.flatMap((observation) => {
    const { question, outcome } = observation;
    if (question.kind !== 'http' || question.chat === undefined) return [];
    const result = chatResultOf(question, outcome);
    if (result === undefined || !countsAgainstProvider(result)) return [];
    if (wasReset(observation, observations)) return [];
    // If the providers behind a route are unknown, the name of the route stands in for them.
    const { sentinel } = question.chat;
    const reachable = question.chat.providers ?? (sentinel === undefined ? [] : [sentinel]);
    const providers = reachable.filter((provider) => !isUncounted(result, provider));
    const nodes = possibleTargetsOf(question, started.cluster, outcome);
    return nodes.flatMap((node) => providers.map((provider) => ({ node, provider })));
  });
  return uniqBy(calls, ({ node, provider }) => JSON.stringify([node, provider]));
}
