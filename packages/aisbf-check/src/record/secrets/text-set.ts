import type { Span } from './span.js';

const PREFIX_LENGTH = 4;
const FILTER_SIZE = 4096;

const filterIndex = (text: string, start: number): number =>
  (text.charCodeAt(start) * 961 + text.charCodeAt(start + 1) * 31 + text.charCodeAt(start + 2)) % FILTER_SIZE;

const withLength = (lengths: readonly number[], length: number): readonly number[] =>
  lengths.includes(length) ? lengths : [...lengths, length].sort((a, b) => b - a);

export interface Occurrence extends Span {
  readonly member: string;
}

type Accepts = (occurrence: Occurrence) => boolean;

/** Finds many texts in one pass. A regular expression with an alternative for each would try them all at every position. */
export class TextSet {
  readonly #members = new Set<string>();
  /** The longest comes first. */
  readonly #lengthsByPrefix = new Map<string, readonly number[]>();
  #shortLengths: readonly number[] = [];
  #shortInitials = '';
  /** Rules out most positions without creating a string. */
  readonly #filter = new Uint8Array(FILTER_SIZE);

  constructor(members: Iterable<string> = []) {
    for (const member of members) this.add(member);
  }

  add(member: string): void {
    if (member === '') return;
    this.#members.add(member);
    if (member.length < PREFIX_LENGTH) {
      this.#shortLengths = withLength(this.#shortLengths, member.length);
      if (!this.#shortInitials.includes(member.charAt(0))) this.#shortInitials += member.charAt(0);
      return;
    }
    const prefix = member.slice(0, PREFIX_LENGTH);
    this.#lengthsByPrefix.set(prefix, withLength(this.#lengthsByPrefix.get(prefix) ?? [], member.length));
    this.#filter[filterIndex(member, 0)] = 1;
  }

  /** Returns the occurrences from left to right, without overlaps. Of those that begin at one position, the longest wins. */
  findIn(text: string, accepts: Accepts = () => true): readonly Occurrence[] {
    const found: Occurrence[] = [];
    for (let start = 0; start < text.length && this.#members.size > 0; start++) {
      const mayBeShort = this.#shortLengths.length > 0 && this.#shortInitials.includes(text.charAt(start));
      if (!mayBeShort && this.#filter[filterIndex(text, start)] !== 1) continue;
      const occurrence = this.#occurrenceAt(text, start, accepts);
      if (occurrence === undefined) continue;
      found.push(occurrence);
      start = occurrence.end - 1;
    }
    return found;
  }

  replaceIn(text: string, replacement: (occurrence: Occurrence) => string, accepts?: Accepts): string {
    let replaced = '';
    let position = 0;
    for (const occurrence of this.findIn(text, accepts)) {
      replaced += text.slice(position, occurrence.start) + replacement(occurrence);
      position = occurrence.end;
    }
    return replaced + text.slice(position);
  }

  #occurrenceAt(text: string, start: number, accepts: Accepts): Occurrence | undefined {
    const lengths = this.#lengthsByPrefix.get(text.slice(start, start + PREFIX_LENGTH)) ?? [];
    for (const length of [...lengths, ...this.#shortLengths]) {
      const member = text.slice(start, start + length);
      const occurrence = { start, end: start + member.length, member };
      if (this.#members.has(member) && accepts(occurrence)) return occurrence;
    }
    return undefined;
  }
}
