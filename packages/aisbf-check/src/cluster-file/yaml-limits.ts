import { CST, Lexer, LineCounter, Parser } from 'yaml';
import type { Problem } from './problem.js';

/** The YAML library needs up to 700 bytes for each token. A node with an id, an address and a host takes 13 tokens. */
const MAX_TOKENS = 200_000;
/** The library compares every key of a map with every other. */
const MAX_ENTRIES = 10_000;
/** The library, and the schema after it, call themselves for each level. */
const MAX_DEPTH = 100;

/** Spaces, and the marks that the lexer inserts, are not counted. */
const UNCOUNTED: readonly (CST.TokenType | null)[] = ['space', 'scalar', 'doc-mode'];

function limitExceeded({ stack }: Parser, tokens: number): string | undefined {
  if (tokens > MAX_TOKENS) return `the file exceeds the limit of ${MAX_TOKENS} YAML tokens (keys, values, punctuation, line breaks)`;
  if (stack.length > MAX_DEPTH) return `lists and maps are nested deeper than the limit of ${MAX_DEPTH} levels`;
  const innermost = stack.findLast(CST.isCollection);
  // The parser opens the next entry before it knows whether there is one.
  const isTooLong = innermost !== undefined && innermost.items.length > MAX_ENTRIES + 1;
  return isTooLong ? `this list or map exceeds the limit of ${MAX_ENTRIES} entries` : undefined;
}

/** The first place where a text would cost the YAML library too much memory or time. Reading stops there. */
export function yamlLimitProblem(text: string): Problem | undefined {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  let tokens = 0;
  for (const lexeme of new Lexer().lex(text)) {
    if (!UNCOUNTED.includes(CST.tokenType(lexeme))) tokens += 1;
    // The parser advances only while its output is consumed.
    Array.from(parser.next(lexeme));
    const message = limitExceeded(parser, tokens);
    if (message === undefined) continue;
    const { line, col } = lines.linePos(parser.offset);
    return { line, column: col, path: '', message };
  }
  return undefined;
}
