/** The error that Python's JSON parser reports for an invalid text. */
export interface JsonFault {
  readonly message: string;
  /** The offset in characters. */
  readonly at: number;
}

class ScanError extends Error {
  constructor(
    readonly fault: string,
    readonly at: number,
  ) {
    super(fault);
  }
}

const WHITESPACE = /[ \t\n\r]/;
const number = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

class Scanner {
  constructor(private readonly text: string) {}

  skipWhitespace(from: number): number {
    let at = from;
    while (at < this.text.length && WHITESPACE.test(this.text.charAt(at))) at += 1;
    return at;
  }

  /** @returns the position after the value. */
  value(at: number): number {
    const char = this.text.charAt(at);
    if (char === '"') return this.string(at);
    if (char === '{') return this.object(at);
    if (char === '[') return this.list(at);
    for (const word of ['null', 'true', 'false', 'NaN', 'Infinity', '-Infinity'])
      if (this.text.startsWith(word, at)) return at + word.length;
    number.lastIndex = at;
    const match = number.exec(this.text);
    if (match) return at + match[0].length;
    throw new ScanError('Expecting value', at);
  }

  private string(begin: number): number {
    for (let at = begin + 1; at < this.text.length; at += 1) {
      const char = this.text.charAt(at);
      if (char === '"') return at + 1;
      if (char === '\\') at += 1;
      else if (char < ' ') throw new ScanError('Invalid control character at', at);
    }
    throw new ScanError('Unterminated string starting at', begin);
  }

  private object(begin: number): number {
    let at = this.skipWhitespace(begin + 1);
    if (this.text.charAt(at) === '}') return at + 1;
    for (;;) {
      if (this.text.charAt(at) !== '"') throw new ScanError('Expecting property name enclosed in double quotes', at);
      at = this.skipWhitespace(this.string(at));
      if (this.text.charAt(at) !== ':') throw new ScanError("Expecting ':' delimiter", at);
      at = this.skipWhitespace(this.value(this.skipWhitespace(at + 1)));
      if (this.text.charAt(at) === '}') return at + 1;
      if (this.text.charAt(at) !== ',') throw new ScanError("Expecting ',' delimiter", at);
      at = this.skipWhitespace(at + 1);
    }
  }

  private list(begin: number): number {
    let at = this.skipWhitespace(begin + 1);
    if (this.text.charAt(at) === ']') return at + 1;
    for (;;) {
      at = this.skipWhitespace(this.value(at));
      if (this.text.charAt(at) === ']') return at + 1;
      if (this.text.charAt(at) !== ',') throw new ScanError("Expecting ',' delimiter", at);
      at = this.skipWhitespace(at + 1);
    }
  }
}

/** Returns the error that Python would report for the text, or undefined if it is valid JSON. */
export function findJsonFault(text: string): JsonFault | undefined {
  const scanner = new Scanner(text);
  try {
    const end = scanner.skipWhitespace(scanner.value(scanner.skipWhitespace(0)));
    return end < text.length ? { message: 'Extra data', at: end } : undefined;
  } catch (fault) {
    if (fault instanceof ScanError) return { message: fault.fault, at: fault.at };
    throw fault;
  }
}

/** Returns the message of Python's `JSONDecodeError`, which clients see in `{"detail": ...}` when a provider returns malformed JSON. */
export function jsonErrorText(text: string): string {
  const fault = findJsonFault(text) ?? { message: 'Expecting value', at: 0 };
  const before = text.slice(0, fault.at);
  const line = before.split('\n').length;
  const column = fault.at - before.lastIndexOf('\n');
  return `${fault.message}: line ${line} column ${column} (char ${fault.at})`;
}
