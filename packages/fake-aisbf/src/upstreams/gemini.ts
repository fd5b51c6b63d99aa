/** Google's Gemini API, as far as AISBF's provider type `google` calls it. A release fails a chat with tools before it calls. */
import { z } from 'zod';
import { type Completion, readCompletion } from './prompt.js';
import { type CompletionContent, type Protocol, splitIntoWords, sse } from './response.js';

/** Captures the model and the method. */
export const GEMINI_CHAT_PATH = /\/v1(?:beta)?\/(?:models\/)?(.+):(generateContent|streamGenerateContent)$/;

const requestSchema = z
  .object({ contents: z.array(z.object({ role: z.string().catch(''), parts: z.array(z.unknown()) })) })
  .catch({ contents: [] });

export function readGeminiCompletion(body: unknown, path: string): Completion {
  const [, model, method] = GEMINI_CHAT_PATH.exec(path) ?? [];
  const messages = requestSchema
    .parse(body)
    .contents.map(({ role, parts }) => ({ role: role === 'model' ? 'assistant' : role, content: parts }));
  return readCompletion({ model, messages, stream: method === 'streamGenerateContent' });
}

const FINISH_REASONS = new Map([
  ['length', 'MAX_TOKENS'],
  ['content_filter', 'SAFETY'],
]);

const response = ({ model, text, usage, finishReason = 'stop' }: CompletionContent, isLast = true) => ({
  candidates: [
    {
      index: 0,
      content: { role: 'model', parts: [{ text }] },
      ...(isLast && { finishReason: FINISH_REASONS.get(finishReason) ?? finishReason.toUpperCase() }),
    },
  ],
  usageMetadata: {
    promptTokenCount: usage.prompt,
    candidatesTokenCount: usage.completion,
    totalTokenCount: usage.prompt + usage.completion,
  },
  modelVersion: model,
});

export const gemini: Protocol = {
  streamType: 'text/event-stream',
  whole: response,
  stream: (content, chunks) =>
    splitIntoWords(content.text)
      .map((text, index, all) => sse(response({ ...content, text }, chunks === undefined && index === all.length - 1)))
      .slice(0, chunks),
};
