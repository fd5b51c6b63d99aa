import { StringDecoder } from 'node:string_decoder';
import { MAX_JSON_LEVELS } from '../../../model/json-text.js';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/**
 * Reads JSON chunk by chunk, and keeps only the wanted fields of each item. An item is an object directly inside an outermost array, such
 * as each model in `{"data": [{...}, {...}]}`. All other text is unchanged. A list of many megabytes is thus never held in memory as a whole.
 */
export class ItemReducer {
  readonly #fields: ReadonlySet<string>;
  readonly #decoder = new StringDecoder('utf8');
  #text = '';
  #depth = 0;
  /** The nesting depth of the outermost open array, or 0 outside arrays. */
  #listDepth = 0;
  #inString = false;
  /** True if the last chunk ended inside a string, right after a backslash that escapes the next character. */
  #isEscaped = false;
  /** The bytes of the current item so far, or undefined between items. */
  #item: Buffer[] | undefined;
  #itemBytes = 0;
  #isTooDeep = false;

  constructor(fields: ReadonlySet<string>) {
    this.#fields = fields;
  }

  get held(): number {
    return this.#text.length + this.#itemBytes;
  }

  /** The reduced text so far. It stops where the nesting became too deep. */
  get text(): string {
    return `${this.#text}${Buffer.concat(this.#item ?? []).toString('utf8')}${this.#decoder.end()}`;
  }

  add(chunk: Buffer): void {
    if (this.#isTooDeep) return;
    let uncopiedStart = 0;
    let position = 0;
    while (position < chunk.length) {
      if (this.#inString) {
        position = this.#pastString(chunk, position);
        continue;
      }
      const byte = chunk[position++];
      if (byte === QUOTE) this.#inString = true;
      else if (byte === OPEN_OBJECT || byte === OPEN_LIST) {
        const isDirectlyInList = this.#listDepth > 0 && this.#depth === this.#listDepth;
        const startsItem = byte === OPEN_OBJECT && this.#item === undefined && isDirectlyInList;
        if (startsItem) {
          this.#append(chunk.subarray(uncopiedStart, position - 1));
          this.#item = [];
          uncopiedStart = position - 1;
        }
        this.#depth++;
        if (byte === OPEN_LIST && this.#listDepth === 0) this.#listDepth = this.#depth;
        if (this.#depth > MAX_JSON_LEVELS) {
          this.#append(chunk.subarray(uncopiedStart, position));
          this.#isTooDeep = true;
          return;
        }
      } else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) {
        if (byte === CLOSE_LIST && this.#depth === this.#listDepth) this.#listDepth = 0;
        this.#depth--;
        const endsItem = byte === CLOSE_OBJECT && this.#item !== undefined && this.#depth === this.#listDepth;
        if (endsItem) {
          this.#append(chunk.subarray(uncopiedStart, position));
          uncopiedStart = position;
          this.#endItem();
        }
      }
    }
    this.#append(chunk.subarray(uncopiedStart));
  }

  /** Returns the position after the closing quote of the current string, or the end of the chunk if the string continues. */
  #pastString(chunk: Buffer, from: number): number {
    const quote = chunk.indexOf(QUOTE, from);
    const end = quote === -1 ? chunk.length : quote;
    // An odd number of backslashes escapes the next character. The backslashes may have begun in the previous chunk.
    let backslashStart = end;
    while (backslashStart > from && chunk[backslashStart - 1] === BACKSLASH) backslashStart--;
    const carriedOver = backslashStart === from && this.#isEscaped ? 1 : 0;
    const isEscaped = (end - backslashStart + carriedOver) % 2 === 1;
    this.#isEscaped = quote === -1 && isEscaped;
    if (quote === -1) return end;
    // An escaped quote does not end the string.
    this.#inString = isEscaped;
    return quote + 1;
  }

  #append(part: Buffer): void {
    if (part.length === 0) return;
    if (this.#item === undefined) this.#text += this.#decoder.write(part);
    else {
      this.#item.push(part);
      this.#itemBytes += part.length;
    }
  }

  #endItem(): void {
    const text = Buffer.concat(this.#item ?? []).toString('utf8');
    this.#item = undefined;
    this.#itemBytes = 0;
    this.#text += this.#reduced(text);
  }

  #reduced(text: string): string {
    try {
      const item: unknown = JSON.parse(text);
      const wanted = Object.entries(item ?? {}).filter(([name]) => this.#fields.has(name));
      return JSON.stringify(Object.fromEntries(wanted));
    } catch {
      // Invalid JSON is kept, so that the whole body still fails to parse.
      return text;
    }
  }
}
