import { z } from 'zod';
import { chunkSchema } from './schemas.js';
import { streamEvents } from './stream-events.js';
import { hasUsefulContent, textOf } from './useful-completion.js';

/**
 * A streamed completion, reassembled from its chunks. A complete stream ends with a chunk that has a `finish_reason`, and then the line
 * `data: [DONE]`. AISBF may add a "banner", a chunk that announces a failover to another provider.
 */
export interface StreamView {
  /** The text of a `data: {"error": ...}` line: the stream failed although its status is 200. */
  readonly error?: string;
  /** The first line that is not a valid chunk. */
  readonly malformed?: string;
  /** The stream has a finish reason, `[DONE]`, or both. */
  readonly finished: boolean;
  /** A chunk had a `finish_reason`. */
  readonly closed: boolean;
  /** The line `data: [DONE]` arrived. */
  readonly terminated: boolean;
  /** The stream went on after its end: a chunk came after `[DONE]`, or more text after the finish reason. A repeated finish reason does not count. */
  readonly wentOn: boolean;
  /** The ids of the chunks in order, without immediate repeats and without the banner's id. */
  readonly ids: readonly string[];
  /** A chunk had text, a tool call, or a stated reason for having neither. */
  readonly isUseful: boolean;
  readonly chunks: number;
  readonly text: string;
  readonly id?: string;
  /** The provider that the banner names. */
  readonly provider?: string;
  readonly totalTokens?: number;
}

const BANNER_ID_PREFIX = 'failover-';
const MAX_QUOTED_LINE_LENGTH = 200;

const errorLineSchema = z.looseObject({ error: z.union([z.string(), z.looseObject({ message: z.string() })]) });
const bannerSchema = z.looseObject({ provider: z.string().min(1) });

/** Reads the events of a `text/event-stream` (docs/internals/aisbf 1.6, streaming). */
export function readStream(body: string): StreamView {
  let view: StreamView = {
    finished: false,
    closed: false,
    terminated: false,
    wentOn: false,
    ids: [],
    isUseful: false,
    chunks: 0,
    text: '',
  };
  for (const event of streamEvents(body)) {
    const data = event.data.trim();
    if (data === '') continue;
    view = data === '[DONE]' ? { ...view, finished: true, terminated: true } : applyEvent(view, data, event.json);
  }
  return view;
}

function applyEvent(view: StreamView, data: string, json: unknown): StreamView {
  const error = errorLineSchema.safeParse(json);
  if (error.success) {
    const reported = error.data.error;
    return { ...view, error: view.error ?? (typeof reported === 'string' ? reported : reported.message) };
  }
  const chunk = chunkSchema.safeParse(json);
  if (!chunk.success) return { ...view, malformed: view.malformed ?? data.slice(0, MAX_QUOTED_LINE_LENGTH) };
  const banner = bannerSchema.safeParse(json);
  const choice = chunk.data.choices[0];
  const content = textOf(choice?.delta?.content);
  const id = chunk.data.id ?? '';
  const totalTokens = chunk.data.usage?.total_tokens;
  const hasFinishReason = (choice?.finish_reason ?? '') !== '';
  const isBanner = id.startsWith(BANNER_ID_PREFIX);
  const isNewId = !isBanner && id !== '' && id !== view.ids.at(-1);
  // A chunk with a finish reason and no new id may only repeat the last chunk, so it is no continuation.
  const mayRepeatLastChunk = hasFinishReason && !isNewId;
  const continuesAfterFinish = view.closed && content !== '' && !mayRepeatLastChunk;
  // The stream's id is the first one that does not belong to a banner.
  const hasFinalId = view.id !== undefined && !view.id.startsWith(BANNER_ID_PREFIX);
  return {
    ...view,
    closed: view.closed || hasFinishReason,
    wentOn: view.wentOn || view.terminated || continuesAfterFinish,
    ids: isNewId ? [...view.ids, id] : view.ids,
    isUseful: view.isUseful || (!isBanner && hasUsefulContent(choice?.delta ?? {}, choice?.finish_reason, chunk.data.usage)),
    chunks: view.chunks + 1,
    text: view.text + content,
    finished: view.finished || hasFinishReason,
    ...(id !== '' && !hasFinalId && { id }),
    ...(banner.success && { provider: banner.data.provider }),
    ...(typeof totalTokens === 'number' && { totalTokens }),
  };
}

/** The ways in which a stream can be incomplete or out of order. */
export type StreamDefect = 'broken-line' | 'several-completions' | 'goes-on-after-its-end' | 'no-last-chunk' | 'no-terminator';

/**
 * Lists the defects of a stream. Like the official OpenAI SDK, it accepts either a finish reason or `[DONE]` as the end, and allows each
 * chunk its own id.
 *
 * @param mayEndEarly true if this AISBF release is known to drop the end of this provider's streams (docs/internals/aisbf 12.B 10)
 */
export function streamDefects(body: string, mayEndEarly: boolean): readonly StreamDefect[] {
  const view = readStream(body);
  // An id that returns after another one shows that two completions are interleaved.
  const idsAlternate = new Set(view.ids).size < view.ids.length;
  return [
    ...(view.malformed === undefined ? [] : (['broken-line'] as const)),
    ...(idsAlternate ? (['several-completions'] as const) : []),
    ...(view.wentOn ? (['goes-on-after-its-end'] as const) : []),
    ...(view.finished || mayEndEarly ? [] : (['no-last-chunk', 'no-terminator'] as const)),
  ];
}

/** Whether a chunk carries output of the model. A role, an empty text and the banner do not. */
export function hasToken(json: unknown): boolean {
  const chunk = chunkSchema.safeParse(json).data;
  const delta = chunk?.choices[0]?.delta ?? {};
  const isBanner = chunk?.id?.startsWith(BANNER_ID_PREFIX) === true;
  return !isBanner && (textOf(delta.content) !== '' || hasUsefulContent(delta, undefined, undefined));
}
