import { uniqBy } from 'es-toolkit';
import type { RunRecord } from '../record/events.js';
import { possibleTargetsOf } from './scheduler/required-locks.js';
import { chatResultOf } from './targets/chat-result.js';
import { countsAgainstProvider, type FailedCall } from './targets/provider-guard.js';

/** A later run avoids these pairs of node and provider, because further failures would start a cooldown. */
export function failedCalls({ started, observations }: Pick<RunRecord, 'started' | 'observations'>): readonly FailedCall[] {
  const calls = observations.flatMap(({ question: request, outcome }) => {
    if (request.kind !== 'http' || request.chat === undefined) return [];
    const result = chatResultOf(request, outcome);
    if (result === undefined || !countsAgainstProvider(result)) return [];
    // If the providers behind a route are unknown, the name of the route stands in for them.
    const { sentinel: routeName } = request.chat;
    const providers = request.chat.providers ?? (routeName === undefined ? [] : [routeName]);
    const servedBy = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;
    const nodes = servedBy === undefined ? possibleTargetsOf(request, started.cluster) : [servedBy];
    return nodes.flatMap((node) => providers.map((provider) => ({ node, provider })));
  });
  return uniqBy(calls, ({ node, provider }) => JSON.stringify([node, provider]));
}
