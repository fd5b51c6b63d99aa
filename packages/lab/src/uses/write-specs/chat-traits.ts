import { range, uniq } from 'es-toolkit';
import { z } from 'zod';

/** What tells apart the chats that one application sends to one route. */
export interface ChatTraits {
  /** The types of the parts that are no text, such as `image_url`. */
  readonly attachments: readonly string[];
  /** Empty if the chat has none. */
  readonly systemPrompt: string;
}

const partSchema = z.object({ type: z.string(), text: z.string().catch('') }).catch({ type: 'text', text: '' });
const contentSchema = z.union([z.string().transform((text) => [{ type: 'text', text }]), z.array(partSchema)]).catch([]);
const bodySchema = z.object({ messages: z.array(z.object({ role: z.string(), content: contentSchema })) }).catch({ messages: [] });

export function traitsOf(body: unknown): ChatTraits {
  const { messages } = bodySchema.parse(body);
  const types = messages.flatMap(({ content }) => content.map(({ type }) => type));
  const instructions = messages.filter(({ role }) => role === 'system' || role === 'developer').flatMap(({ content }) => content);
  return {
    attachments: uniq(types.filter((type) => type !== 'text')).toSorted(),
    systemPrompt: instructions
      .map(({ text }) => text)
      .join('\n')
      .trim(),
  };
}

const MAX_SEARCHED_LENGTH = 1000;
const MAX_SENTENCE_LENGTH = 300;
/** A heading or a tag belongs to the sentence after it. A line break ends a sentence, unless the next line goes on in lower case. */
const FIRST_SENTENCE = /^(?:(?:#[^\n]*|<[^>\n]*>|[^\n.!?]*:)\s*\n\s*)*.*?(?:[.!?](?=\s)|[。！？]|\n(?![ \t]*\p{Ll})|$)/su;
/** Other scripts put no space around a number, so only Latin letters count as part of its word. */
const WORD = /[\p{Script=Latin}\p{Nd}_-]+\.?|(?:星期|周)[一二三四五六日天]|.曜日/gu;

const namesIn = (locale: string, format: Intl.DateTimeFormatOptions): readonly string[] =>
  range(12).map((month) => new Date(2001, month).toLocaleDateString(locale, format).toLowerCase());

/** The first days of the twelve months include every weekday. */
const WORDS_OF_DATES = new Set([
  ...['en', 'de', 'es', 'fr', 'it', 'nl', 'pt'].flatMap((locale) => namesIn(locale, { month: 'long' })),
  ...['en', 'de', 'es', 'fr', 'it', 'nl', 'pt', 'ja', 'zh'].flatMap((locale) => namesIn(locale, { weekday: 'long' })),
  ...namesIn('en', { month: 'short' }),
  ...namesIn('en', { weekday: 'short' }),
  ...['sept', 'am', 'pm'],
]);

/** Matches `9`, `9th` and `9am`, and an id or a time stamp, but not `B2B`. */
const NUMBER = /^\d+(st|nd|rd|th|er|am|pm)?\.?$|(\d\D*){3}/i;

const isNumberOrDate = (word: string): boolean => NUMBER.test(word) || WORDS_OF_DATES.has(word.replace(/\.$/, '').toLowerCase());

const firstSentenceIn = (text: string): string => FIRST_SENTENCE.exec(text.replaceAll('\r', ''))?.[0] ?? '';

/** Returns how a system prompt begins, for a log line. */
export const beginningOf = (systemPrompt: string): string =>
  firstSentenceIn(systemPrompt.slice(0, MAX_SENTENCE_LENGTH)).replaceAll(/\s+/g, ' ').trim();

/** Returns the letters of a system prompt's first sentence, without numbers and dates. Chats with equal ones come from one agent. */
export function agentOf(systemPrompt: string): string {
  const withoutDates = systemPrompt.slice(0, MAX_SEARCHED_LENGTH).replaceAll(WORD, (word: string, offset: number, text: string) => {
    if (!isNumberOrDate(word)) return word;
    // The dot of "Jan. 9" or "9. Januar" ends no sentence.
    const [next = ''] = text
      .slice(offset + word.length)
      .trimStart()
      .split(/[\s,]/, 1);
    return word.endsWith('.') && !isNumberOrDate(next) ? '0.' : '0';
  });
  return firstSentenceIn(withoutDates)
    .replaceAll(/\P{L}+/gu, '')
    .slice(0, MAX_SENTENCE_LENGTH);
}
