import { createHash } from 'node:crypto';
import { compact, uniq } from 'es-toolkit';
import { z } from 'zod';
import type { ProviderState } from './provider-state.js';
import { countUse, embeddingSizeSchema, matchingRules, type ReplySettings, takeSettings } from './script.js';

const DEFAULT_SIZE = 768;

const requestSchema = z.looseObject({
  model: z.string().catch(''),
  input: z.union([z.array(z.string()), z.string().transform((text) => [text])]).catch(['']),
  dimensions: embeddingSizeSchema.catch(DEFAULT_SIZE),
  encoding_format: z.enum(['float', 'base64']).catch('float'),
});

/** Derives a vector from the text's hash, so equal texts get equal vectors. Its values are multiples of 1/128, which 32-bit floats hold exactly. */
function vectorOf(text: string, size: number): readonly number[] {
  return Array.from(createHash('shake128', { outputLength: size }).update(text).digest(), (byte) => byte / 128 - 1);
}

const toBase64 = (vector: readonly number[]): string => Buffer.from(new Float32Array(vector).buffer).toString('base64');

type EmbeddingAnswer =
  | { readonly errorStatus: number; readonly text: string }
  | { readonly object: 'list'; readonly model: string; readonly data: readonly object[] };

export function embeddingList(state: ProviderState, body: unknown): { readonly answer: EmbeddingAnswer; readonly settings: ReplySettings } {
  const { model, input, dimensions, encoding_format } = requestSchema.catch(() => requestSchema.parse({})).parse(body);
  const script = (state.script ?? []).filter(({ embedding, status }) => embedding !== undefined || status !== undefined);
  const requests = input.map((text) => ({ provider: state.name, model, text }));
  const rules = requests.map((request) => matchingRules(script, request).at(0));
  const failing = rules.find((rule) => rule?.status !== undefined);
  if (failing?.status !== undefined) {
    countUse(failing);
    return {
      answer: { errorStatus: failing.status, text: failing.text ?? '' },
      settings: takeSettings(state.script ?? [], requests, [failing], ['delayMs']),
    };
  }
  const settings = takeSettings(state.script ?? [], requests, compact(rules), ['delayMs', 'usage']);
  for (const rule of uniq(compact(rules))) countUse(rule);
  const data = input.map((text, index) => {
    const vectorOrSize = rules[index]?.embedding ?? { size: dimensions };
    const vector = Array.isArray(vectorOrSize) ? vectorOrSize : vectorOf(text, vectorOrSize.size);
    // OpenAI's SDKs request base64 by default.
    return { object: 'embedding', index, embedding: encoding_format === 'base64' ? toBase64(vector) : vector };
  });
  return { answer: { object: 'list', model, data }, settings };
}
