import { isEqual, uniq } from 'es-toolkit';
import { z } from 'zod';
import type { ChatMeaning, Contract } from './contract.js';
import { AS_DESIGNED } from './quirks.js';

// Every release from 0.99.82 to 0.99.92 has these limits (aisbf/providers/ollama.py, aisbf/cache.py).

type Release = Pick<Contract, 'release'>;

const chatBody = z.looseObject({
  messages: z.array(z.looseObject({ content: z.union([z.array(z.looseObject({ type: z.string() })), z.string()]).nullish() })),
  tools: z.array(z.unknown()).optional(),
});

const withoutAttachments = (body: z.infer<typeof chatBody>): unknown => ({
  ...body,
  messages: body.messages.map((message) =>
    Array.isArray(message.content) ? { ...message, content: message.content.filter(({ type }) => type === 'text') } : message,
  ),
});

/** The key of the response cache holds only the text parts of a message. */
export function differOnlyInAttachments({ release }: Release, a: unknown, b: unknown): boolean {
  const [first, second] = [chatBody.safeParse(a).data, chatBody.safeParse(b).data];
  if (release === AS_DESIGNED || first === undefined || second === undefined) return false;
  return isEqual(withoutAttachments(first), withoutAttachments(second));
}

export const FIELDS_PASSED_ON: readonly string[] = ['model', 'messages', 'max_tokens', 'temperature', 'stream', 'tools', 'tool_choice'];

/** Returns the fields of a chat that no provider sees (aisbf/models.py). */
export function droppedFields({ release }: Release, body: unknown): readonly string[] {
  const fields = release === AS_DESIGNED ? [] : Object.keys(chatBody.safeParse(body).data ?? {});
  return fields.filter((field) => !FIELDS_PASSED_ON.includes(field));
}

/** Nodes may set `cache_control` themselves, so a provider can get that field too. */
const MESSAGE_FIELDS_PASSED_ON: readonly string[] = ['role', 'content', 'tool_calls', 'tool_call_id', 'name', 'cache_control'];
const TYPES_WITH_WHOLE_MESSAGES: readonly string[] = ['qwen', 'runpod'];

/** Returns the fields with a value that nodes leave out when they build each message anew (aisbf/providers/openai.py and others). */
export function droppedMessageFields({ release }: Release, body: unknown, providerTypes: readonly string[]): readonly string[] {
  if (release === AS_DESIGNED || providerTypes.some((type) => TYPES_WITH_WHOLE_MESSAGES.includes(type))) return [];
  const entries = chatBody.safeParse(body).data?.messages.flatMap((message) => Object.entries(message)) ?? [];
  return uniq(entries.flatMap(([field, value]) => (value === null || MESSAGE_FIELDS_PASSED_ON.includes(field) ? [] : field)));
}

/** Returns the parts of a chat that not every provider takes. */
export function optionalPartsOf(body: unknown): readonly ('tools' | 'images')[] {
  const chat = chatBody.safeParse(body).data;
  if (chat === undefined) return [];
  return [...(chat.tools?.length ? (['tools'] as const) : []), ...(isEqual(withoutAttachments(chat), chat) ? [] : (['images'] as const))];
}

/** A node writes the completions of these types itself, and begins their ids with the type. */
const TYPES_WITHOUT_TOOL_CHOICE: readonly string[] = ['ollama', 'google', 'kiro'];

/**
 * Returns the type of the provider that replied, if nodes may not force a call there (aisbf/providers, up to 0.100.0). For `codex`, they
 * replace a named function with `auto` whenever they use the Responses API, which no response shows.
 */
export function typeWithoutForcedCall(
  { release }: Release,
  { completionId, listedType }: { readonly completionId?: string | undefined; readonly listedType: string | undefined },
  namesFunction: boolean,
): string | undefined {
  if (release === AS_DESIGNED) return undefined;
  if (listedType === 'codex') return namesFunction ? listedType : undefined;
  return TYPES_WITHOUT_TOOL_CHOICE.find((type) => (listedType === undefined ? completionId?.startsWith(`${type}-`) : type === listedType));
}

/** Returns the parts of a chat that the node did not pass on, because a provider of the type `ollama` answered it. */
export const droppedForOllama = ({ release }: Release, body: unknown, { completionId }: ChatMeaning): readonly ('tools' | 'images')[] =>
  release !== AS_DESIGNED && completionId?.startsWith('ollama-') === true ? optionalPartsOf(body) : [];
