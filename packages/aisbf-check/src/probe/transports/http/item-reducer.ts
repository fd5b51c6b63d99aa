import { StringDecoder } from 'node:string_decoder';
import { MAX_JSON_LEVELS } from '../../../model/json-text.js';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/**
 * Reads a JSON text piece by piece and keeps of each object in a list only the fields that are wanted. The rest of the text stays as it is, so
 * that a listing of many megabytes is judged as any other, and is never held as a whole.
 */
export class ItemReducer {
  readonly #fields: ReadonlySet<string>;
  readonly #decoder = new StringDecoder('utf8');
  #text = '';
  #levels = 0;
  /** Level of the outermost list that is open; 0: none is. */
  #listLevel = 0;
  #inString = false;
  /** The last piece ended within a string, after a backslash that stands for itself. */
  #isEscaped = false;
  /** What came of the item that is open; undefined: none is. */
  #item: Buffer[] | undefined;
  #itemBytes = 0;
  #isTooDeep = false;

  constructor(fields: ReadonlySet<string>) {
    this.#fields = fields;
  }

  /** How much is held, roughly in bytes. */
  get held(): number {
    return this.#text.length + this.#itemBytes;
  }

  /** What is left of the text so far; it ends where it is nested too deeply to be read. */
  get text(): string {
    return `${this.#text}${Buffer.concat(this.#item ?? []).toString('utf8')}${this.#decoder.end()}`;
  }

  add(piece: Buffer): void {
    if (this.#isTooDeep) return;
    /** Where that begins which was not yet taken over. */
    let from = 0;
    let at = 0;
    while (at < piece.length) {
      if (this.#inString) {
        at = this.#pastString(piece, at);
        continue;
      }
      const code = piece[at++];
      if (code === QUOTE) this.#inString = true;
      else if (code === OPEN_OBJECT || code === OPEN_LIST) {
        if (code === OPEN_OBJECT && this.#item === undefined && this.#listLevel > 0 && this.#levels === this.#listLevel) {
          this.#take(piece.subarray(from, at - 1));
          this.#item = [];
          from = at - 1;
        }
        this.#levels++;
        if (code === OPEN_LIST && this.#listLevel === 0) this.#listLevel = this.#levels;
        if (this.#levels > MAX_JSON_LEVELS) {
          this.#take(piece.subarray(from, at));
          this.#isTooDeep = true;
          return;
        }
      } else if (code === CLOSE_OBJECT || code === CLOSE_LIST) {
        if (code === CLOSE_LIST && this.#levels === this.#listLevel) this.#listLevel = 0;
        this.#levels--;
        if (code === CLOSE_OBJECT && this.#item !== undefined && this.#levels === this.#listLevel) {
          this.#take(piece.subarray(from, at));
          from = at;
          this.#endItem();
        }
      }
    }
    this.#take(piece.subarray(from));
  }

  /** Where the string that is open ends in this piece, or the piece itself. */
  #pastString(piece: Buffer, from: number): number {
    const quote = piece.indexOf(QUOTE, from);
    const end = quote === -1 ? piece.length : quote;
    let before = end;
    while (before > from && piece[before - 1] === BACKSLASH) before--;
    const isOdd = (end - before) % 2 === 1;
    const isEscaped = before === from && this.#isEscaped ? !isOdd : isOdd;
    this.#isEscaped = quote === -1 && isEscaped;
    if (quote === -1) return end;
    this.#inString = isEscaped;
    return quote + 1;
  }

  #take(part: Buffer): void {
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
      // No JSON: it stays as it is, so that the whole is seen to be none.
      return text;
    }
  }
}
