import type { RunView } from 'aisbf-check/runs';
import { isLimitRuledOut } from 'aisbf-check/runs';
import { orderBy, uniq, uniqBy } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { CHARACTERS_PER_TOKEN, type ProviderCall } from '../../../components/replay/assumed-answer.js';
import type { Assumptions } from '../../../components/replay/replay.js';
import { type LabSpec, routesOfNode } from '../../../topology/spec.js';
import { kindOf, specPrompts } from '../recorded-replay.js';
import { createAddressRemover, httpResponseOf, readingOf } from '../recorded-response.js';
import { decisiveObservation, type JudgedCase } from '../spec-failures.js';

/** providers.json lists all kinds of model together, and rarely says which is which. */
const NAME_OF_OTHER_KIND = /embed|rerank|whisper|transcribe|moderation|dall-e|diffusion|\b(tts|bge|gpt-image)\b/i;
const modalitiesSchema = z.object({ architecture: z.object({ output_modalities: z.array(z.string()) }) });

const isChatModel = (model: { readonly name: string }): boolean =>
  modalitiesSchema.safeParse(model).data?.architecture.output_modalities.includes('text') ?? !NAME_OF_OTHER_KIND.test(model.name);

/** Lists the chat models of providers.json, as `PROVIDER/MODEL`. */
export const listedChatModels = ({ config }: LabSpec): readonly string[] =>
  (config === undefined ? [] : [config.shared, ...Object.values(config.byNode)])
    .flatMap(({ providers }) => Object.entries(providers))
    .flatMap(([id, { models }]) => models.filter(isChatModel).map(({ name }) => `${id}/${name}`));

/** Lists the chat models that were in use before any repair, because providers.json need not list them. */
export function modelsInUse(files: LabSpec, calls: readonly ProviderCall[]): string[] {
  const members = files.nodes.flatMap(({ id }) => routesOfNode(files, id).rotations).flatMap((rotation) => rotation.members);
  return uniq(
    [...calls, ...members.filter(({ model }) => isChatModel({ name: model }))].map(({ provider, model }) => `${provider}/${model}`),
  );
}

/** The first entry that fits a chat decides, and one prompt may contain another. */
export const longestPromptFirst = <Entry extends { readonly contains: string; readonly earlierReplies?: number | undefined }>(
  entries: readonly Entry[],
): Entry[] =>
  uniqBy(
    orderBy(entries, [({ contains }) => contains.length], ['desc']),
    ({ contains, earlierReplies }) => `${earlierReplies} ${contains}`,
  );

/** Returns the failed answers that a token limit spoilt. Nobody knows their whole length, so it is taken to be twice the recorded one. */
export function cutAnswersIn(view: RunView, failed: readonly JudgedCase[], calls: readonly ProviderCall[]): Assumptions['cutAnswers'] {
  const prompts = specPrompts(view.ctx.cluster.specs ?? []);
  const removeAddresses = createAddressRemover(view);
  const answers = failed.flatMap((judged) => {
    const observation = decisiveObservation(view, judged);
    const { contains, earlierReplies } = (observation && kindOf(observation, prompts)) ?? {};
    if (observation === undefined || contains === undefined || readingOf(observation).meaning.code !== 'completed') return [];
    const body = httpResponseOf(observation)?.body ?? '';
    const { text = '' } = removeAddresses({ text: readingOf(observation).meaning.text });
    const limits = calls.flatMap(({ sent, limit }) => (readCompletion(sent).text.includes(contains) ? (limit ?? []) : []));
    const counted = Number(/"completion_tokens": ?(\d+)/.exec(body)?.[1]);
    // For some provider types, a node reports `stop` whatever ended the answer.
    const isCut = /"finish_reason": ?"length"/.test(body) || limits.includes(counted);
    return isCut && !isLimitRuledOut(view, judged)
      ? [{ contains, earlierReplies, text, tokens: 2 * (counted || Math.ceil(text.length / CHARACTERS_PER_TOKEN)) }]
      : [];
  });
  return longestPromptFirst(orderBy(answers, ['tokens'], ['desc']));
}
