/**
 * The maximum nesting depth of untrusted JSON. Real configurations and responses have about 10 levels. Code that walks a value recurses once
 * per level, so a text of 200 kB with 100,000 levels would take hundreds of megabytes.
 */
export const MAX_JSON_LEVELS = 500;

const QUOTE = '"'.charCodeAt(0);
const BACKSLASH = '\\'.charCodeAt(0);
const OPEN_BRACKET = '['.charCodeAt(0);
const CLOSE_BRACKET = ']'.charCodeAt(0);
const OPEN_BRACE = '{'.charCodeAt(0);
const CLOSE_BRACE = '}'.charCodeAt(0);
const isOpening = (code: number): boolean => code === OPEN_BRACKET || code === OPEN_BRACE;
const isClosing = (code: number): boolean => code === CLOSE_BRACKET || code === CLOSE_BRACE;

/** Returns the index after the closing quote of the string whose content starts at `from`. Escaped quotes are skipped. */
function endOfString(text: string, from: number): number {
  for (let quoteIndex = text.indexOf('"', from); quoteIndex !== -1; quoteIndex = text.indexOf('"', quoteIndex + 1)) {
    let firstBackslash = quoteIndex;
    while (firstBackslash > from && text.charCodeAt(firstBackslash - 1) === BACKSLASH) firstBackslash--;
    // An even number of backslashes escape each other, and not the quote.
    if ((quoteIndex - firstBackslash) % 2 === 0) return quoteIndex + 1;
  }
  return text.length;
}

export function isNestedTooDeeply(text: string): boolean {
  // Each level needs an opening and a closing bracket, so shorter JSON cannot be too deep.
  if (text.length <= 2 * MAX_JSON_LEVELS) return false;
  let levels = 0;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) index = endOfString(text, index + 1) - 1;
    else if (isClosing(code)) levels--;
    else if (isOpening(code) && ++levels > MAX_JSON_LEVELS) return true;
  }
  return false;
}

/**
 * Parses untrusted JSON.
 * @throws {SyntaxError} if the text is not JSON, or is nested too deeply
 */
export function parseJson(text: string): unknown {
  if (isNestedTooDeeply(text)) throw new SyntaxError(`the JSON is nested deeper than ${MAX_JSON_LEVELS} levels`);
  return JSON.parse(text);
}
