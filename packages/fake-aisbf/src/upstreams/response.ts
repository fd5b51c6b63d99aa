import { setTimeout as sleep } from 'node:timers/promises';

export interface ToolCall {
  readonly name: string;
  /** A JSON text. */
  readonly arguments: string;
}

/** The content of a completion, independent of the protocol. */
export interface CompletionContent {
  readonly provider: string;
  /** Counts the provider's completions, from 1. */
  readonly number: number;
  readonly model: string;
  readonly text: string;
  readonly usage: { readonly prompt: number; readonly completion: number };
}

/** Formats a completion in a provider's protocol, as one JSON body or as the lines of a stream. */
export interface Protocol {
  readonly streamType: string;
  whole(content: CompletionContent): Readonly<Record<string, unknown>>;
  stream(content: CompletionContent): readonly string[];
}

/** The delay is long enough to distinguish a buffered stream from one that is forwarded chunk by chunk. */
const BETWEEN_CHUNKS_MS = 50;

export const sse = (data: unknown) => `data: ${typeof data === 'string' ? data : JSON.stringify(data)}\n\n`;
const jsonLine = (data: unknown) => `${JSON.stringify(data)}\n`;
export const splitIntoWords = (text: string) => text.match(/\s*\S+\s*/g) ?? [text];
const nowSeconds = () => Math.floor(Date.now() / 1000);

/** The ways in which a provider's responses differ from plain OpenAI responses. */
export interface OpenaiDeviations {
  /** The finish reason. The default is `stop`. */
  readonly finish?: string;
  /** Extra fields for the completion and for each chunk. */
  readonly fields?: object;
  message?(text: string): object;
  /** Splits the text into the deltas of a stream. By default, each word is one delta. */
  deltas?(text: string): readonly object[];
  usage?(usual: ReturnType<typeof openaiUsage>): object | undefined;
  readonly usageInOwnChunk?: true;
  /** Changes or regroups the events into the pieces that are written to the connection. */
  pieces?(events: readonly string[]): readonly string[];
}

export function openaiProtocolWith(deviations: OpenaiDeviations): Protocol {
  const { finish = 'stop', message = (content) => ({ content }), usage = (usual) => usual, pieces = (events) => events } = deviations;
  const commonFields = ({ provider, number, model }: CompletionContent, object: string) => ({
    id: `chatcmpl-${provider}-${number}`,
    object,
    created: nowSeconds(),
    model,
    ...deviations.fields,
  });
  return {
    streamType: 'text/event-stream',
    whole: (completion) => ({
      ...commonFields(completion, 'chat.completion'),
      choices: [{ index: 0, message: { role: 'assistant', ...message(completion.text) }, finish_reason: finish }],
      usage: usage(openaiUsage(completion.usage)),
    }),
    stream(completion) {
      const chunk = (delta: object, reason: string | null, extraFields: object = {}) =>
        sse({
          ...commonFields(completion, 'chat.completion.chunk'),
          choices: [{ index: 0, delta, finish_reason: reason }],
          ...extraFields,
        });
      const deltas = deviations.deltas?.(completion.text) ?? splitIntoWords(completion.text).map(message);
      const contentChunks = deltas.map((delta, index) => chunk(index === 0 ? { role: 'assistant', ...delta } : delta, null));
      const usageField = { usage: usage(openaiUsage(completion.usage)) };
      const ending = deviations.usageInOwnChunk
        ? [chunk({}, finish), chunk({}, null, { choices: [], ...usageField })]
        : [chunk({}, finish, usageField)];
      return pieces([...contentChunks, ...ending, sse('[DONE]')]);
    },
  };
}

export const ollama: Protocol = {
  streamType: 'application/x-ndjson',
  whole: ({ model, text, usage }) => ({
    model,
    response: text,
    done: true,
    prompt_eval_count: usage.prompt,
    eval_count: usage.completion,
  }),
  stream: ({ model, text, usage }) => [
    ...splitIntoWords(text).map((response) => jsonLine({ model, response, done: false })),
    jsonLine({ model, response: '', done: true, prompt_eval_count: usage.prompt, eval_count: usage.completion }),
  ],
};

function openaiUsage({ prompt, completion }: CompletionContent['usage']) {
  return { prompt_tokens: prompt, completion_tokens: completion, total_tokens: prompt + completion };
}

const PIECES_BEFORE_CUT = 2;

/** Returns a body that is sent piece by piece. With `isTruncated`, the connection breaks after the first pieces. */
export function chunkedBody(pieces: readonly string[], isTruncated: boolean): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder();
  const queue = isTruncated ? pieces.slice(0, PIECES_BEFORE_CUT) : [...pieces];
  return new ReadableStream({
    async pull(controller) {
      const piece = queue.shift();
      if (piece !== undefined) {
        controller.enqueue(encoder.encode(piece));
        await sleep(BETWEEN_CHUNKS_MS);
      } else if (isTruncated) controller.error(new Error('cut off, as it was told to be'));
      else controller.close();
    },
  });
}
