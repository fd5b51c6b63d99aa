import { createHash, type Hash } from 'node:crypto';
import { BODY_CAP } from '../../../record/body-cap.js';
import { ItemReducer } from './item-reducer.js';

/** A reduced listing takes little memory, so its original may be this many times longer than `maxHeldBytes`. */
const MAX_LISTING_FACTOR = 8;

/** The size and SHA-256 of a body that was reduced. They still show whether two bodies were equal. */
export interface BodyDigest {
  readonly bytes: number;
  readonly sha256: string;
}

/** A record stores at most `BODY_CAP` bytes of a body. In a longer listing, each object is reduced to the wanted fields as it arrives. */
export class BodyReader {
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** Set once reducing has begun. The chunks then go here and not into `#chunks`. */
  #listing: { readonly hash: Hash; readonly items: ItemReducer } | undefined;

  /** @param fields the fields to keep of each item in a long listing; undefined keeps the whole body */
  constructor(
    readonly maxHeldBytes: number,
    readonly fields: ReadonlySet<string> | undefined,
  ) {}

  get bytes(): number {
    return this.#bytes;
  }

  /** Adds the next chunk. Returns false if the body is too long and reading should stop. */
  add(chunk: Buffer): boolean {
    this.#bytes += chunk.byteLength;
    if (this.#listing === undefined) {
      this.#chunks.push(chunk);
      if (this.fields === undefined || this.#bytes <= BODY_CAP) return this.#bytes <= this.maxHeldBytes;
      this.#listing = { hash: createHash('sha256'), items: new ItemReducer(this.fields) };
      for (const earlier of this.#chunks) this.#reduce(earlier);
      this.#chunks = [];
    } else this.#reduce(chunk);
    const fitsInMemory = this.#listing.items.held <= this.maxHeldBytes;
    return fitsInMemory && this.#bytes <= MAX_LISTING_FACTOR * this.maxHeldBytes;
  }

  get buffer(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  reduced(): { readonly text: string; readonly whole: BodyDigest } | undefined {
    if (this.#listing === undefined) return undefined;
    const { hash, items } = this.#listing;
    return { text: items.text, whole: { bytes: this.#bytes, sha256: hash.digest('hex') } };
  }

  #reduce(chunk: Buffer): void {
    this.#listing?.hash.update(chunk);
    this.#listing?.items.add(chunk);
  }
}
