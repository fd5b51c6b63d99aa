import { isPlainObject, sumBy } from 'es-toolkit';
import { z } from 'zod';
import { jsonOfEvent, streamEvents } from './stream-events.js';

const count = z.number().nonnegative().catch(0);
const withUsage = z.looseObject({ usage: z.looseObject({ total_tokens: count, prompt_tokens: count, completion_tokens: count }) });
const withChoices = z.looseObject({
  choices: z.array(z.looseObject({ message: z.unknown().optional(), delta: z.unknown().optional(), text: z.unknown().optional() })),
});

const PROTOCOL_FIELDS = ['role', 'type', 'id'];
const ASCII_CHARACTERS_PER_TOKEN = 4;

/** Outside ASCII, a character is about one token. */
export function estimateTokens(text: string): number {
  const others = text.replace(/\p{ASCII}+/gu, '').length;
  return Math.ceil((text.length - others) / ASCII_CHARACTERS_PER_TOKEN) + others;
}

/** Reasoning and the arguments of tool calls cost tokens too, and providers put them under many names. */
function generatedText(value: unknown): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return value.map(generatedText).join('');
  if (!isPlainObject(value)) return '';
  return generatedText(Object.entries(value).flatMap(([name, item]) => (PROTOCOL_FIELDS.includes(name) ? [] : [item])));
}

function reportedBy(event: unknown): number {
  const usage = withUsage.safeParse(event).data?.usage;
  return usage === undefined ? 0 : Math.ceil(Math.max(usage.total_tokens, usage.prompt_tokens + usage.completion_tokens));
}

const outputsOf = (event: unknown): readonly string[] =>
  withChoices.safeParse(event).data?.choices.map(({ message, delta, text }) => generatedText([message ?? delta, text])) ?? [];

export interface UsedTokens {
  /** The usage of prompt and reply that the response states, or 0. */
  readonly reported: number;
  /** An estimate of the reply, from its text. */
  readonly generated: number;
}

/** Reads a completion, or as much of a stream as has arrived. */
export function usedTokensIn(body: string, isStream: boolean): UsedTokens {
  const events = isStream ? streamEvents(body).map(({ json }) => json) : [jsonOfEvent({ data: body })];
  const outputs = events.flatMap(outputsOf);
  // A chunk with text holds at least one token.
  const chunks = sumBy(outputs, (output) => Number(output !== ''));
  return {
    reported: events.reduce((most: number, event) => Math.max(most, reportedBy(event)), 0),
    generated: Math.max(chunks, estimateTokens(outputs.join(''))),
  };
}
