import { minBy, uniq } from 'es-toolkit';

/** The limit that a provider's error states for a rejected number. */
export interface StatedLimit {
  /** The way in which the value must move. `either` stands for "out of range". */
  readonly direction: 'down' | 'up' | 'either' | undefined;
  readonly limit: number | undefined;
}

const TOO_HIGH =
  /\b(too (large|high|big|long|many)|exceed(s|ed)|maximum|at most|reduce|fewer(?! than)|(must|should) be (less|lower|smaller))\b|\b(must|should) be </i;
const TOO_LOW = /\b(too (small|low|short|few)|minimum|at least|increase|(must|should) be (strictly )?(greater|higher|larger|positive))\b/i;
/** Such an error calls the rejected value itself the maximum, although it is too low. */
const USED_UP =
  /\b(was reached|truncated|cut off|ran out|exhausted|(model|output|reply|response|answer|generation) (exceeded|reached|hit))\b/i;
const ASKS_FOR_LESS = /\b(context|too (large|high|big)|reduce|decrease|lower)\b/i;

/** A number that is part of a name, as in `gpt-4`, or a time to wait does not count. */
const NUMBER = /(?<![\w.-])(\d+(?:\.\d+)?)\b(?!-|\.\d| (?:second|minute))/;
const BEFORE_LIMIT =
  /[<>≤≥[]|\b(max(imum)?|min(imum)?|limit(ed)?|capped|at most|at least|up to|than|equal to|exceed(s|ed)?|above|over|below|under|within|between|range|allows|supports|afford|(may|can) request|max_model_len)\b/i;
const AFTER_LIMIT = /^( tokens)? (or (less|fewer|lower|more|greater|higher)|is the (maximum|minimum|limit)|at most)\b/i;
const BEFORE_END_OF_RANGE = /^\s*(\(\w+\) )?(,|and|to)\s*$/i;
const BEFORE_OTHER_NUMBER = /\b(code|status|error|http|id|(?<!per |may |can )request|trace|(?<!model )version|by|after|has|got)\W*$/i;
const BEFORE_CODE = /\b(code|status|error|http|id)\W*$/i;
const PROMPT_TOKENS = /\b(\d+) (?:(?:input|prompt) tokens|in the messages|in your prompt|of text input|\+ \d)/i;

const THOUSANDS_SEPARATOR = /(?<=\d),(?=\d{3}\b)/g;
const START_OF_RANGE = /(?<![\w.-])(\d+(?:\.\d+)?)(?:-|\.\.)(?=\d+\b(?!-))/g;
/** This pattern matches the number in "for Llama 3.1". */
const MODEL_VERSION = /(?<=[a-z] [A-Z][a-z]+) \d(?:\.\d)?\b/g;

const withPlainNumbers = (message: string): string =>
  message.replace(THOUSANDS_SEPARATOR, '').replace(START_OF_RANGE, '$1 to ').replace(MODEL_VERSION, '');

/** Returns each number of a message, with the words between it and its neighbours. */
function numbersIn(message: string) {
  const parts = withPlainNumbers(message).split(NUMBER);
  return parts.flatMap((part, index) =>
    index % 2 === 0 ? [] : [{ value: Number(part), before: parts[index - 1]?.split(/[.;] /).at(-1) ?? '', after: parts[index + 1] ?? '' }],
  );
}

/** An error in unknown words, such as another language, probably names a limit or a range if its other numbers lie on one side. */
export function meetsOtherNumbers(message: string, rejected: number, value: number): boolean {
  const others = numbersIn(message).filter((number) => number.value !== rejected && !BEFORE_OTHER_NUMBER.test(number.before));
  const other = minBy(others, (number) => Math.abs(number.value - rejected));
  const sides = new Set(others.map((number) => number.value < rejected));
  if (other === undefined || sides.size > 1) return others.some((number) => number.value === value);
  if (/\bonly\b/i.test(other.before)) return value === other.value;
  return other.value < rejected ? value <= other.value : value >= other.value;
}

/** Whether the reply needed more tokens. "Exceeded" says so only if the rejected value itself is what was exceeded. */
function isUsedUp(message: string, rejected: number): boolean {
  const exceedsOtherLimit = /\bexceed/i.test(message) && !numbersIn(message).some(({ value }) => value === rejected);
  return USED_UP.test(message) && !ASKS_FOR_LESS.test(message) && !exceedsOtherLimit;
}

/** Whether a message quotes a rejected token limit, and says something from which a better value follows. */
export function explainsValue(message: string, rejected: number): boolean {
  const numbers = numbersIn(message).filter(({ before }) => !BEFORE_CODE.test(before));
  const quotes = numbers.filter(({ value }) => value === rejected);
  if (quotes.length === 0 || !/token/i.test(message)) return false;
  // A value meets a limit that equals it, so such an error is about something else, such as the length of the prompt.
  if (quotes.every(({ before }) => BEFORE_LIMIT.test(before)) && !isUsedUp(message, rejected)) return false;
  const sides = new Set(numbers.filter(({ value }) => value !== rejected).map(({ value }) => value < rejected));
  return statedLimit(message, rejected).direction !== undefined || sides.size === 1;
}

/** An error may give the sum of the prompt's tokens and the rejected limit. This returns the former. */
function summandIn(message: string, rejected: number): number | undefined {
  const values = numbersIn(message).map(({ value }) => value);
  return values.find((value) => value > 0 && value !== rejected && values.includes(value + rejected));
}

/** The prompt and the reply share a context window. */
const promptTokensIn = (message: string, rejected: number): number =>
  /\bcontext\b/i.test(message) ? Number(PROMPT_TOKENS.exec(withPlainNumbers(message))?.[1] ?? summandIn(message, rejected) ?? 0) : 0;

function limitsIn(message: string, rejected: number): readonly number[] {
  const limits = numbersIn(message).filter(
    ({ before, after }) =>
      (BEFORE_LIMIT.test(before) && !BEFORE_OTHER_NUMBER.test(before)) || BEFORE_END_OF_RANGE.test(before) || AFTER_LIMIT.test(after),
  );
  const promptTokens = promptTokensIn(message, rejected);
  const values = limits.map(({ value }) => value);
  return promptTokens === 0
    ? values.filter((value) => value !== rejected)
    : values.filter((value) => value !== promptTokens).map((value) => value - promptTokens);
}

function directionOf(message: string, rejected: number, limits: readonly number[]): StatedLimit['direction'] {
  if (limits.length === 0 && isUsedUp(message, rejected)) return 'up';
  const [isTooHigh, isTooLow] = [TOO_HIGH.test(message), TOO_LOW.test(message)];
  const [hasLower, hasHigher] = [limits.some((limit) => limit < rejected), limits.some((limit) => limit > rejected)];
  // Both ends of a range lie on one side of the value, and the words may name only the far end.
  if (hasLower !== hasHigher && (isTooHigh === isTooLow || limits.length > 1)) return hasLower ? 'down' : 'up';
  if (isTooHigh !== isTooLow) return isTooHigh ? 'down' : 'up';
  if (summandIn(message, rejected) !== undefined) return 'down';
  return /\brange\b/i.test(message) ? 'either' : undefined;
}

export function statedLimit(message: string, rejected: number): StatedLimit {
  const limits = uniq(limitsIn(message, rejected));
  const direction = directionOf(message, rejected, limits);
  const violated = limits.filter((limit) => direction === (limit < rejected ? 'down' : 'up'));
  return { direction, limit: minBy(violated, (limit) => Math.abs(limit - rejected)) };
}
