const TEXT_REMOVED = '[text removed]';

/** These scripts put no spaces between words, so each character counts as one. */
const UNSPACED = String.raw`[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]|\\{1,8}u(?:[3-9][\da-fA-F]|0[eE])[\da-fA-F]{2}`;
/** JSON and Python write a letter such as `ü` in these ways. Other escapes, such as that of a line break or a dash, end a word. */
const ESCAPED_LETTER = String.raw`\\{1,8}(?:u(?!00[0-9abAB]|2|[dD][89a-fA-F])[\da-fA-F]{4}|x[c-f][\da-f])`;
const OTHER_ESCAPE = String.raw`\\{1,8}(?:[nrt]|u[\da-fA-F]{4})`;
const TOKEN = new RegExp(String.raw`(${UNSPACED}|(?:(?!${UNSPACED})(?:[\p{L}\p{M}\p{N}]|${ESCAPED_LETTER})){1,200})|${OTHER_ESCAPE}`, 'gu');

/** A shorter run of known words, such as "one of the", may be in any sentence. */
const MIN_RUN_OF_KNOWN_WORDS = 4;
const STATUS_OR_COUNT = /^\d{1,3}$/;
const PUNCTUATION_AROUND_QUOTE = 8;

interface Word {
  readonly word: string;
  readonly start: number;
  readonly end: number;
}

const unescaped = (word: string): string =>
  word.replace(/\\+(?:u(\w{4})|x(\w{2}))/g, (_, long?: string, short = '') => String.fromCharCode(Number.parseInt(long ?? short, 16)));

const locatedWords = (text: string): readonly Word[] =>
  [...text.matchAll(TOKEN)].flatMap(({ 1: word, index }) =>
    word === undefined ? [] : { word: unescaped(word).normalize().toLowerCase(), start: index, end: index + word.length },
  );

export const wordsIn = (text: string): readonly string[] => locatedWords(text).map(({ word }) => word);

const isInQuotes = (text: string, start: number, end: number): boolean =>
  /["'“][^\w\s]*$/.test(text.slice(Math.max(0, start - PUNCTUATION_AROUND_QUOTE), start)) &&
  /^(?:[^\w\s]*(?:["'”…]|$)|[^\w\s]*(?: {2}| ?\\+n))/.test(text.slice(end, end + PUNCTUATION_AROUND_QUOTE));

function isWithin(phrase: string, text: string, start: number, end: number): boolean {
  const index = text.lastIndexOf(phrase, start);
  return index !== -1 && end <= index + phrase.length;
}

/**
 * Returns a function that removes from a message whatever it quotes of some private texts. A provider's error may quote any part of a prompt,
 * escaped or cut off, so texts are compared word by word. A run of equal words goes if it is long, in quotes, or has an unknown word.
 *
 * @param knownWords those of our own messages, in lower case
 * @param keptPhrases names that stay even if a private text has them too
 */
export function createQuoteRemover(
  privateTexts: readonly string[],
  knownWords: ReadonlySet<string>,
  keptPhrases: readonly string[],
): (message: string) => string {
  const successors = new Map<string, Set<string>>();
  for (const words of privateTexts.map(wordsIn))
    for (const [index, word] of words.entries())
      successors.set(word, (successors.get(word) ?? new Set<string>()).add(words[index + 1] ?? ''));

  function runsIn(message: string): readonly (readonly Word[])[] {
    const runs: Word[][] = [];
    let expected: ReadonlySet<string> | undefined;
    for (const located of locatedWords(message)) {
      const { word, end } = located;
      const isCutOff = /^(?:…|\.\.\.|$)/.test(message.slice(end, end + 3));
      const continues = isCutOff ? [...(expected ?? [])].some((next) => next.startsWith(word)) : expected?.has(word);
      expected = successors.get(word);
      if (continues) runs.at(-1)?.push(located);
      else if (expected !== undefined) runs.push([located]);
    }
    return runs;
  }

  const isUnknown = ({ word }: Word): boolean => !knownWords.has(word) && !STATUS_OR_COUNT.test(word);
  return (message) =>
    runsIn(message).reduceRight((rest, run) => {
      const [start, end] = [run[0]?.start ?? 0, run.at(-1)?.end ?? 0];
      const isQuote = run.length >= MIN_RUN_OF_KNOWN_WORDS || run.some(isUnknown) || isInQuotes(message, start, end);
      if (!isQuote || keptPhrases.some((phrase) => isWithin(phrase, message, start, end))) return rest;
      return `${rest.slice(0, start)}${TEXT_REMOVED}${rest.slice(end)}`;
    }, message);
}
