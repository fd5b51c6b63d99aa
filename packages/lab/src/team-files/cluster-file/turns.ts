import { z } from 'zod';

// The loader turns a chat with `toolResults` or `reply` into messages: those of the chat before, a variable for its reply, and the new ones.

const replyVariableSchema = z.string().regex(/^\{\{_reply\d+\}\}$/);
const toolResultSchema = z.object({ resultOf: z.string(), content: z.json() });
const userMessageSchema = z.object({ role: z.literal('user'), content: z.json() });

export const isReplyVariable = (message: unknown): boolean => replyVariableSchema.safeParse(message).success;

export const capturesReply = ({ name }: { readonly name: string }): boolean => isReplyVariable(`{{${name}}}`);

/** Such a message is sent only if the model calls its tool. */
export const toolResultIn = (message: unknown) => toolResultSchema.safeParse(message).data;

/** Returns the keys with which a spec continues the chat before, or undefined if these messages begin a conversation. */
export function turnKeysOf(messages: readonly unknown[]) {
  const replyIndex = messages.findLastIndex(isReplyVariable);
  if (replyIndex === -1) return undefined;
  const added = messages.slice(replyIndex + 1);
  const results = added.flatMap((message) => toolResultIn(message) ?? []).map(({ resultOf, content }) => [resultOf, content] as const);
  return {
    toolResults: results.length === 0 ? undefined : Object.fromEntries(results),
    reply: userMessageSchema.safeParse(added.at(-1)).data?.content,
  };
}
