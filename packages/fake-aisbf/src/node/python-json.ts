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

const WHITESPACE = /[ \t\n\r]*/y;
const NUMBER_PATTERN = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

/** Checks JSON syntax without building values. Each method takes a start offset and returns the offset after the text that it consumed. */
class Scanner {
  constructor(private readonly text: string) {}

  skipWhitespace(from: number): number {
    WHITESPACE.lastIndex = from;
    return WHITESPACE.test(this.text) ? WHITESPACE.lastIndex : from;
  }

  value(offset: number): number {
    const char = this.text.charAt(offset);
    if (char === '"') return this.skipString(offset);
    if (char === '{') return this.skipObject(offset);
    if (char === '[') return this.skipArray(offset);
    for (const word of ['null', 'true', 'false', 'NaN', 'Infinity', '-Infinity'])
      if (this.text.startsWith(word, offset)) return offset + word.length;
    NUMBER_PATTERN.lastIndex = offset;
    const match = NUMBER_PATTERN.exec(this.text);
    if (match) return offset + match[0].length;
    throw new ScanError('Expecting value', offset);
  }

  private skipString(begin: number): number {
    for (let offset = begin + 1; offset < this.text.length; offset += 1) {
      const char = this.text.charAt(offset);
      if (char === '"') return offset + 1;
      if (char === '\\') offset += 1;
      else if (char < ' ') throw new ScanError('Invalid control character at', offset);
    }
    throw new ScanError('Unterminated string starting at', begin);
  }

  private skipObject(begin: number): number {
    let offset = this.skipWhitespace(begin + 1);
    if (this.text.charAt(offset) === '}') return offset + 1;
    for (;;) {
      if (this.text.charAt(offset) !== '"') throw new ScanError('Expecting property name enclosed in double quotes', offset);
      offset = this.skipWhitespace(this.skipString(offset));
      if (this.text.charAt(offset) !== ':') throw new ScanError("Expecting ':' delimiter", offset);
      const valueStart = this.skipWhitespace(offset + 1);
      offset = this.skipWhitespace(this.value(valueStart));
      if (this.text.charAt(offset) === '}') return offset + 1;
      if (this.text.charAt(offset) !== ',') throw new ScanError("Expecting ',' delimiter", offset);
      offset = this.skipWhitespace(offset + 1);
    }
  }

  private skipArray(begin: number): number {
    let offset = this.skipWhitespace(begin + 1);
    if (this.text.charAt(offset) === ']') return offset + 1;
    for (;;) {
      offset = this.skipWhitespace(this.value(offset));
      if (this.text.charAt(offset) === ']') return offset + 1;
      if (this.text.charAt(offset) !== ',') throw new ScanError("Expecting ',' delimiter", offset);
      offset = this.skipWhitespace(offset + 1);
    }
  }
}

export function findPythonJsonError(text: string): JsonFault | undefined {
  const scanner = new Scanner(text);
  try {
    const start = scanner.skipWhitespace(0);
    const end = scanner.skipWhitespace(scanner.value(start));
    return end < text.length ? { message: 'Extra data', at: end } : undefined;
  } catch (error) {
    if (error instanceof ScanError) return { message: error.fault, at: error.at };
    throw error;
  }
}

/** Returns the message of Python's `JSONDecodeError`, which clients see in `{"detail": ...}` when a provider returns malformed JSON. */
export function jsonErrorText(text: string): string {
  const fault = findPythonJsonError(text) ?? { message: 'Expecting value', at: 0 };
  const before = text.slice(0, fault.at);
  const line = before.split('\n').length;
  const column = fault.at - before.lastIndexOf('\n');
  return `${fault.message}: line ${line} column ${column} (char ${fault.at})`;
}
