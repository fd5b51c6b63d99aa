import { setTimeout as sleep } from 'node:timers/promises';

/** What one completion says, before it is put into a protocol. */
export interface Said {
  readonly provider: string;
  readonly number: number;
  readonly model: string;
  readonly text: string;
  readonly usage: { readonly prompt: number; readonly completion: number };
}

/** How a provider speaks: the whole answer, or the lines of a stream. */
export interface Protocol {
  readonly streamType: string;
  whole(said: Said): Readonly<Record<string, unknown>>;
  stream(said: Said): readonly string[];
}

/** So far apart that a stream held until it is complete can be told from one passed on. */
const BETWEEN_CHUNKS_MS = 50;

export const sse = (data: unknown) => `data: ${typeof data === 'string' ? data : JSON.stringify(data)}\n\n`;
const line = (data: unknown) => `${JSON.stringify(data)}\n`;
const words = (text: string) => text.match(/\s*\S+\s*/g) ?? [text];
const seconds = () => Math.floor(Date.now() / 1000);

/** Where a provider differs from the plainest form of OpenAI's protocol. */
export interface OpenaiForm {
  readonly finish?: string;
  /** Of the completion and of each chunk. */
  readonly fields?: object;
  message?(text: string): object;
  /** Default: a message for each word. */
  deltas?(text: string): readonly object[];
  usage?(usual: ReturnType<typeof openaiUsage>): object | undefined;
  readonly usageInOwnChunk?: true;
  /** What is sent, one after the other. */
  pieces?(events: readonly string[]): readonly string[];
}

export function openaiIn(form: OpenaiForm): Protocol {
  const { finish = 'stop', message = (content) => ({ content }), usage = (usual) => usual, pieces = (events) => events } = form;
  const head = ({ provider, number, model }: Said, object: string) => ({
    id: `chatcmpl-${provider}-${number}`,
    object,
    created: seconds(),
    model,
    ...form.fields,
  });
  return {
    streamType: 'text/event-stream',
    whole: (said) => ({
      ...head(said, 'chat.completion'),
      choices: [{ index: 0, message: { role: 'assistant', ...message(said.text) }, finish_reason: finish }],
      usage: usage(openaiUsage(said.usage)),
    }),
    stream(said) {
      const chunk = (delta: object, reason: string | null, more: object = {}) =>
        sse({ ...head(said, 'chat.completion.chunk'), choices: [{ index: 0, delta, finish_reason: reason }], ...more });
      const deltas = form.deltas?.(said.text) ?? words(said.text).map(message);
      const parts = deltas.map((delta, index) => chunk(index === 0 ? { role: 'assistant', ...delta } : delta, null));
      const used = { usage: usage(openaiUsage(said.usage)) };
      const ending = form.usageInOwnChunk ? [chunk({}, finish), chunk({}, null, { choices: [], ...used })] : [chunk({}, finish, used)];
      return pieces([...parts, ...ending, sse('[DONE]')]);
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
    ...words(text).map((response) => line({ model, response, done: false })),
    line({ model, response: '', done: true, prompt_eval_count: usage.prompt, eval_count: usage.completion }),
  ],
};

function openaiUsage({ prompt, completion }: Said['usage']) {
  return { prompt_tokens: prompt, completion_tokens: completion, total_tokens: prompt + completion };
}

/** A body that comes in pieces; with `cut` the connection breaks after two of them. */
export function inPieces(pieces: readonly string[], cut: boolean): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder();
  const queue = [...pieces.slice(0, cut ? 2 : undefined)];
  return new ReadableStream({
    async pull(controller) {
      const piece = queue.shift();
      if (piece !== undefined) {
        controller.enqueue(encoder.encode(piece));
        await sleep(BETWEEN_CHUNKS_MS);
      } else if (cut) controller.error(new Error('cut off, as it was told to be'));
      else controller.close();
    },
  });
}
