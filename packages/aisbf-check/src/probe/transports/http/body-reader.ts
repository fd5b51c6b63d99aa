import { createHash, type Hash } from 'node:crypto';
import { BODY_CAP } from '../../../record/body-cap.js';
import { ItemReducer } from './item-reducer.js';

/** How many times what may be held a response may be long, where most of it need not be held. */
const MAX_TO_HELD = 8;

/** The length of a body of which not everything was kept, and its SHA-256: whether two were equal can still be told. */
export interface Whole {
  readonly bytes: number;
  readonly sha256: string;
}

/** Takes a body as it comes. A long listing is reduced meanwhile; whatever else is long is held up to a limit. */
export class BodyReader {
  #pieces: Buffer[] = [];
  #bytes = 0;
  #long: { readonly hash: Hash; readonly items: ItemReducer } | undefined;

  /**
   * @param mostHeld bytes
   * @param fields to keep of each item in a long listing; left out: the body is no listing, or all of it is wanted
   */
  constructor(
    readonly mostHeld: number,
    readonly fields: ReadonlySet<string> | undefined,
  ) {}

  get bytes(): number {
    return this.#bytes;
  }

  /** Takes the next piece. False: it is too long, and no more is wanted. */
  add(piece: Buffer): boolean {
    this.#bytes += piece.byteLength;
    if (this.#long === undefined) {
      this.#pieces.push(piece);
      if (this.fields === undefined || this.#bytes <= BODY_CAP) return this.#bytes <= this.mostHeld;
      this.#long = { hash: createHash('sha256'), items: new ItemReducer(this.fields) };
      for (const earlier of this.#pieces) this.#reduce(earlier);
      this.#pieces = [];
    } else this.#reduce(piece);
    return this.#long.items.held <= this.mostHeld && this.#bytes <= MAX_TO_HELD * this.mostHeld;
  }

  /** All of it, where nothing was left out. */
  get buffer(): Buffer {
    return Buffer.concat(this.#pieces);
  }

  /** What was kept of a long listing, and how long it was; undefined where nothing was left out. */
  reduced(): { readonly text: string; readonly whole: Whole } | undefined {
    if (this.#long === undefined) return undefined;
    const { hash, items } = this.#long;
    return { text: items.text, whole: { bytes: this.#bytes, sha256: hash.digest('hex') } };
  }

  #reduce(piece: Buffer): void {
    this.#long?.hash.update(piece);
    this.#long?.items.add(piece);
  }
}
