import { groupBy } from 'es-toolkit';
import { z } from 'zod';
import { hasToken } from './event-stream.js';
import { streamEvents } from './stream-events.js';

const index = z.int().min(0);
const toolCallPart = z.object({
  index,
  type: z.string().nullish(),
  function: z.object({ name: z.string().nullish(), arguments: z.string().nullish() }).nullish(),
});
const delta = z.object({ role: z.string().nullish(), content: z.string().nullish(), tool_calls: z.array(toolCallPart).nullish() });
const choicePart = z.object({ index, delta: delta.nullish(), finish_reason: z.string().nullish() });
const chunk = z.object({ error: z.null().optional(), choices: z.array(choicePart) });

function defectOfToolCall(parts: readonly z.output<typeof toolCallPart>[]): string | undefined {
  if (!parts.some(({ type }) => type)) return 'a tool call has no type';
  const names = new Set(parts.flatMap((part) => part.function?.name || []));
  if (names.size === 0) return 'a tool call has no name';
  return names.size > 1 ? 'several tool calls have the same index' : undefined;
}

function defectOfChoice(parts: readonly z.output<typeof choicePart>[]): string | undefined {
  if (!parts.some((part) => part.finish_reason)) return 'no chunk has a finish_reason';
  if (!parts.some((part) => part.delta?.role)) return 'no chunk has a role';
  const toolCallParts = parts.flatMap((part) => part.delta?.tool_calls ?? []);
  return Object.values(groupBy(toolCallParts, (part) => part.index))
    .map(defectOfToolCall)
    .find(Boolean);
}

/** Returns why `chat.completions.stream()` of the `openai` package would throw on a stream, or lose a part of it. */
export function whyNotAssembled(body: string): string | undefined {
  const parts: z.output<typeof choicePart>[] = [];
  let isDone = false;
  for (const { data, json } of streamEvents(body).filter(({ isUnterminated }) => !isUnterminated)) {
    isDone ||= data.startsWith('[DONE]');
    if (isDone && hasToken(json)) return 'a token follows [DONE]';
    if (isDone) continue;
    const parsed = chunk.safeParse(json);
    if (!parsed.success) return `an event has no valid ${parsed.error.issues[0]?.path.join('.') || 'JSON'}`;
    parts.push(...parsed.data.choices);
  }
  if (!parts.some((part) => part.index === 0)) return 'no event has the first choice';
  return Object.values(groupBy(parts, (part) => part.index))
    .map(defectOfChoice)
    .find(Boolean);
}
