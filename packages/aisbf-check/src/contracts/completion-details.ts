import { z } from 'zod';
import type { HttpResponse } from '../model/observation.js';
import { hasToken } from './event-stream.js';
import { responseView } from './http-response.js';
import { streamEvents } from './stream-events.js';
import { FINISH_REASONS_AT_LIMIT } from './useful-completion.js';

export interface ToolCall {
  readonly id?: string;
  readonly name: string;
  /** A JSON text, as the model wrote it. */
  readonly arguments: string;
}

export interface CompletionDetails {
  readonly toolCalls: readonly ToolCall[];
  readonly finishReason: string | undefined;
  /** Milliseconds from the request to the first chunk with content. It is undefined if the response is not a stream. */
  readonly firstTokenMs: number | undefined;
}

export const toolCallPart = z.looseObject({
  id: z.unknown().optional(),
  index: z.number().nullish(),
  function: z.looseObject({ name: z.string().nullish(), arguments: z.unknown().optional() }).nullish(),
});
const messageSchema = z.looseObject({ tool_calls: z.array(toolCallPart).nullish() });
const choicesSchema = z.looseObject({
  choices: z.array(
    z.looseObject({ message: messageSchema.nullish(), delta: messageSchema.nullish(), finish_reason: z.string().nullish() }),
  ),
});

/** Some providers send the arguments as an object, where OpenAI sends a JSON text. {@link mistypedField} reports that. */
function argumentText(value: unknown): string {
  if (typeof value === 'string') return value;
  return value == null ? '' : JSON.stringify(value);
}

/**
 * Reassembles the tool calls of a stream. A stream sends each call in several parts:
 * - Parts with the same `index` belong to one call, unless a part has a different function name.
 * - A part without an `index` continues the last call, unless both have a function name.
 */
export function joinToolCalls(parts: readonly z.output<typeof toolCallPart>[]): readonly ToolCall[] {
  const calls: ToolCall[] = [];
  const positionByIndex = new Map<number, number>();
  for (const { id, index, function: called } of parts) {
    const name = called?.name ?? '';
    const openPosition = index == null ? calls.length - 1 : positionByIndex.get(index);
    const openCall = openPosition === undefined ? undefined : calls[openPosition];
    const bothHaveNames = name !== '' && openCall?.name !== '';
    const startsNewCall = bothHaveNames && (index == null || name !== openCall?.name);
    const continuesOpenCall = openPosition !== undefined && openCall !== undefined && !startsNewCall;
    const position = continuesOpenCall ? openPosition : calls.length;
    if (index != null) positionByIndex.set(index, position);
    const soFar = calls[position] ?? { name: '', arguments: '' };
    calls[position] = {
      ...(typeof id === 'string' && id !== '' && { id }),
      ...soFar,
      name: name || soFar.name,
      arguments: soFar.arguments + argumentText(called?.arguments),
    };
  }
  return calls;
}

/** Older records have only the time of each network read. A read usually holds at least one chunk, so chunk N has arrived by read N. */
const estimateFirstTokenMs = (events: readonly unknown[], { arrivalsMs = [] }: HttpResponse): number | undefined =>
  arrivalsMs[events.findIndex(hasToken)] ?? arrivalsMs.at(-1);

const isStreamed = (http: HttpResponse): boolean => responseView(http).contentType.startsWith('text/event-stream');

const eventsOf = (http: HttpResponse): readonly unknown[] =>
  isStreamed(http) ? streamEvents(responseView(http).body).map(({ json }) => json) : [responseView(http).json];

export function completionDetails(http: HttpResponse): CompletionDetails {
  const isStream = isStreamed(http);
  const events = eventsOf(http);
  const firstChoices = events.flatMap((event) => choicesSchema.safeParse(event).data?.choices.slice(0, 1) ?? []);
  const parts = firstChoices.flatMap((choice) => (choice.message ?? choice.delta)?.tool_calls ?? []);
  return {
    // Without streaming, each part is a whole call, so each gets an index of its own.
    toolCalls: joinToolCalls(isStream ? parts : parts.map((part, index) => ({ ...part, index }))),
    finishReason: firstChoices.findLast((choice) => choice.finish_reason)?.finish_reason ?? undefined,
    firstTokenMs: isStream ? (http.firstTokenMs ?? estimateFirstTokenMs(events, http)) : undefined,
  };
}

/** A field of a reply whose type is not the one that the `openai` package promises to an application. */
export interface MistypedField {
  /** A JMESPath expression, such as `choices[0].message.content`. */
  readonly path: string;
  /** The type that the field has instead of a text, such as `a list`. */
  readonly found: string;
}

function typeName(value: unknown): string {
  if (value == null) return 'nothing';
  if (typeof value !== 'object') return `a ${typeof value}`;
  return Array.isArray(value) ? 'a list' : 'a map';
}

/** In a reply that is not streamed, `content` must be a text or null, and the `arguments` of each call a text. Nodes pass any type on. */
export function mistypedField(http: HttpResponse): MistypedField | undefined {
  const message = choicesSchema.safeParse(responseView(http).json).data?.choices[0]?.message;
  const calls = (message?.tool_calls ?? []).flatMap(({ function: called }, index) =>
    called == null ? [] : { path: `tool_calls[${index}].function.arguments`, value: called.arguments },
  );
  const mistyped = [{ path: 'content', value: message?.['content'] ?? '' }, ...calls].find(({ value }) => typeof value !== 'string');
  return mistyped && { path: `choices[0].message.${mistyped.path}`, found: typeName(mistyped.value) };
}

const tokenCount = z.number().positive().optional().catch(undefined);
const accountSchema = z.looseObject({
  model: z.string().optional().catch(undefined),
  usage: z.looseObject({ prompt_tokens: tokenCount, completion_tokens: tokenCount, effective_context: tokenCount }).nullish(),
});

/** Returns the model and the token counts that a completion reports. A node's own count of the prompt is preferred to the provider's. */
export function reportedUsage(http: HttpResponse) {
  const events = eventsOf(http).map((event) => accountSchema.safeParse(event).data);
  const usage = events.findLast((event) => event?.usage)?.usage;
  return {
    model: events.findLast((event) => event?.model)?.model,
    promptTokens: usage?.effective_context ?? usage?.prompt_tokens,
    completionTokens: usage?.completion_tokens,
  };
}

/** For some types of provider, a node reports `stop` for every reply. So a reply that used exactly the request's `limit` counts too. */
export function endedAtTokenLimit(http: HttpResponse, limit: unknown): boolean {
  const usedWholeLimit = limit !== undefined && reportedUsage(http).completionTokens === limit;
  return usedWholeLimit || FINISH_REASONS_AT_LIMIT.includes(completionDetails(http).finishReason?.toLowerCase() ?? '');
}

const THOUGHTS_IN_JSON = /"(?:reasoning|reasoning_content)": ?"[^"]|"reasoning_tokens": ?[1-9]/;

/** True if a completion or its stream shows that the model thought before it replied. */
export const hasThoughts = (http: HttpResponse): boolean => THOUGHTS_IN_JSON.test(responseView(http).body);
