import { z } from 'zod';
import { parseJson } from '../model/json-text.js';
import type { HttpResponse } from '../model/observation.js';
import { responseView } from './http-response.js';
import { chunkSchema } from './schemas.js';
import { isUseful } from './useful-completion.js';

export interface ToolCall {
  readonly name: string;
  /** A JSON text, as the model wrote it. */
  readonly arguments: string;
}

/** Specs can test these parts of a completion, beside its text. */
export interface CompletionDetails {
  readonly toolCalls: readonly ToolCall[];
  readonly finishReason: string | undefined;
  /** Milliseconds from the request to the first chunk with content. It is undefined if the response is not a stream. */
  readonly firstTokenMs: number | undefined;
}

const toolCallPart = z.looseObject({
  index: z.number().nullish(),
  function: z.looseObject({ name: z.string().nullish(), arguments: z.unknown().optional() }).nullish(),
});
const message = z.looseObject({ tool_calls: z.array(toolCallPart).nullish() });
const choices = z.looseObject({
  choices: z.array(z.looseObject({ message: message.nullish(), delta: message.nullish(), finish_reason: z.string().nullish() })),
});

/** Some providers send the arguments as an object, where OpenAI sends a JSON text. */
const argumentText = (value: unknown): string => (typeof value === 'string' ? value : value == null ? '' : JSON.stringify(value));

function eventsOf(body: string): readonly unknown[] {
  return body.split(/\r?\n/).flatMap((line) => {
    try {
      return line.startsWith('data:') ? [parseJson(line.slice('data:'.length))] : [];
    } catch {
      // `[DONE]` is not JSON, and a stream with another such line has been rejected before.
      return [];
    }
  });
}

/** A stream sends a tool call in parts that share an index. A part with a name and no index begins a new call. */
function joinToolCalls(parts: readonly z.output<typeof toolCallPart>[]): readonly ToolCall[] {
  const calls: ToolCall[] = [];
  const positions = new Map<number, number>();
  for (const { index, function: called } of parts) {
    const name = called?.name ?? '';
    const known = index == null ? calls.length - 1 : positions.get(index);
    const earlier = known === undefined ? undefined : calls[known];
    const isNew = earlier === undefined || (name !== '' && earlier.name !== '' && (index == null || name !== earlier.name));
    const position = isNew || known === undefined ? calls.length : known;
    if (index != null) positions.set(index, position);
    calls[position] = {
      name: name || (calls[position]?.name ?? ''),
      arguments: (calls[position]?.arguments ?? '') + argumentText(called?.arguments),
    };
  }
  return calls;
}

/** The record has the times of network reads, not of chunks. A read holds at least one chunk as a rule, so this is an upper bound. */
function firstTokenMs(events: readonly unknown[], { arrivalsMs = [] }: HttpResponse): number | undefined {
  const first = events.findIndex((event) => isUseful(chunkSchema.safeParse(event).data?.choices[0]?.delta ?? {}, undefined, undefined));
  return arrivalsMs[first] ?? arrivalsMs.at(-1);
}

/** Reads the details of a completion, streamed or not. */
export function completionDetails(http: HttpResponse): CompletionDetails {
  const view = responseView(http);
  const isStream = view.contentType.startsWith('text/event-stream');
  const events = isStream ? eventsOf(view.body) : [view.json];
  const firstChoices = events.flatMap((event) => choices.safeParse(event).data?.choices.slice(0, 1) ?? []);
  const parts = firstChoices.flatMap((choice) => (choice.message ?? choice.delta)?.tool_calls ?? []);
  return {
    toolCalls: joinToolCalls(isStream ? parts : parts.map((part, index) => ({ ...part, index }))),
    finishReason: firstChoices.findLast((choice) => choice.finish_reason)?.finish_reason ?? undefined,
    firstTokenMs: isStream ? firstTokenMs(events, http) : undefined,
  };
}
