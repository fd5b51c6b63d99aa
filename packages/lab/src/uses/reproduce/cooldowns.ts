import type { Observation, RunView } from 'aisbf-check/runs';
import { intersection } from 'es-toolkit';
import { providersOf } from './origins/sent-request.js';
import { readingOf } from './recorded-response.js';
import { decisiveObservation, isFailedChat, type JudgedCase } from './spec-failures.js';

/** Whether the node called no provider for this chat, because they were in cooldown. */
export function metCooldown(observation: Observation): boolean {
  if (!isFailedChat(observation)) return false;
  const { code, reachedProvider, skippedProviders = [] } = readingOf(observation).meaning;
  return code === 'in-cooldown' || (!reachedProvider && skippedProviders.length > 0);
}

function providersNamedBy(observation: Observation): readonly string[] {
  const { failedProviders, skippedProviders } = readingOf(observation).meaning;
  return [...(failedProviders ?? []), ...(skippedProviders ?? []), ...providersOf(observation)];
}

/** Returns the failed chats of the run that started the cooldown which this chat met. There are none if the run found it in place. */
export function chatsBehindCooldown(observations: readonly Observation[], observation: Observation): readonly Observation[] {
  if (!metCooldown(observation)) return [];
  const providers = providersNamedBy(observation);
  return observations.filter(
    (other) =>
      other.atMs <= observation.atMs + observation.durationMs &&
      isFailedChat(other) &&
      readingOf(other).author === 'provider' &&
      !metCooldown(other) &&
      intersection(providersNamedBy(other), providers).length > 0,
  );
}

/** Whether the chat met a cooldown that the run itself had started. Like a withheld chat, it says nothing about its provider. */
export const metOwnCooldown = (observations: readonly Observation[], observation: Observation): boolean =>
  chatsBehindCooldown(observations, observation).length > 0;

export function failsOnOwnCooldown(view: RunView, judged: JudgedCase): boolean {
  const observation = decisiveObservation(view, judged);
  return judged.result.status === 'fail' && observation !== undefined && metOwnCooldown(view.record.observations, observation);
}
