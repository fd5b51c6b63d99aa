import { uniqBy } from 'es-toolkit';
import type { RunRecord } from '../record/events.js';
import { possibleTargetsOf } from './scheduler/required-locks.js';
import { chatResultOf } from './targets/chat-result.js';
import { countsAgainstProvider, type FailedCall } from './targets/provider-guard.js';

/** Returns the calls of a run that failed at a provider. A later run that is given them does not put that provider into cooldown. */
export function failedCalls({ started, observations }: Pick<RunRecord, 'started' | 'observations'>): readonly FailedCall[] {
  const calls = observations.flatMap(({ question, outcome }) => {
    if (question.kind !== 'http' || question.chat === undefined) return [];
    const result = chatResultOf(question, outcome);
    if (result === undefined || !countsAgainstProvider(result)) return [];
    const { sentinel, providers = sentinel === undefined ? [] : [sentinel] } = question.chat;
    const servedBy = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;
    const nodes = servedBy === undefined ? possibleTargetsOf(question, started.cluster) : [servedBy];
    return nodes.flatMap((node) => providers.map((provider) => ({ node, provider })));
  });
  return uniqBy(calls, ({ node, provider }) => JSON.stringify([node, provider]));
}
