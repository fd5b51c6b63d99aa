import { CST, Lexer, LineCounter, Parser } from 'yaml';
import type { Problem } from './problem.js';

// Limits the size of YAML files, so that a huge or deeply nested file gets an error message and does not exhaust memory or time.

/** The YAML library needs about 1 kB of memory for each token. For scale, a cluster node with an id, an address and a host has 13 tokens. */
const MAX_TOKENS = 200_000;
const MAX_LIST_ITEMS = 10_000;
/** The library compares every key of a map with every other key, which takes quadratic time. */
const MAX_MAP_KEYS = 2_000;
/** The library searches all anchors for each alias, which takes quadratic time too. */
const MAX_ALIASES = 5_000;
/** The library and the schema both recurse once per level. */
const MAX_DEPTH = 100;
const MAX_VALUES = 200_000;

/** These types do not count as tokens. `scalar` and `doc-mode` are markers that the lexer inserts, and are not part of the text. */
const UNCOUNTED: readonly (CST.TokenType | null)[] = ['space', 'newline', 'scalar', 'doc-mode'];

/** Each line break or backslash adds 1, because the library splits the text there. */
function tokensIn(lexeme: string): number {
  const breaks = lexeme.split(/[\n\\]/, MAX_TOKENS + 1).length - 1;
  return UNCOUNTED.includes(CST.tokenType(lexeme)) ? breaks : breaks + 1;
}

function limitExceeded({ stack }: Parser, tokens: number, aliases: number): string | undefined {
  if (tokens > MAX_TOKENS) return `the file exceeds the limit of ${MAX_TOKENS} YAML tokens (keys, values, punctuation, line breaks)`;
  if (aliases > MAX_ALIASES) return `the file exceeds the limit of ${MAX_ALIASES} aliases`;
  if (stack.length > MAX_DEPTH) return `lists and maps are nested deeper than the limit of ${MAX_DEPTH} levels`;
  const innermost = stack.findLast(CST.isCollection);
  if (innermost === undefined) return undefined;
  // The parser opens the next entry before it knows whether there is one.
  const entries = innermost.items.length - 1;
  const isMap = innermost.type === 'block-map' || (innermost.type === 'flow-collection' && innermost.start.source === '{');
  if (isMap) return entries > MAX_MAP_KEYS ? `this map exceeds the limit of ${MAX_MAP_KEYS} keys` : undefined;
  return entries > MAX_LIST_ITEMS ? `this list exceeds the limit of ${MAX_LIST_ITEMS} items` : undefined;
}

export function yamlLimitProblem(text: string): Problem | undefined {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  let tokens = 0;
  let aliases = 0;
  for (const lexeme of new Lexer().lex(text)) {
    tokens += tokensIn(lexeme);
    if (CST.tokenType(lexeme) === 'alias') aliases += 1;
    // The parser advances only while its output is consumed.
    Array.from(parser.next(lexeme));
    const message = limitExceeded(parser, tokens, aliases);
    if (message === undefined) continue;
    const { line, col } = lines.linePos(parser.offset);
    return { line, column: col, path: '', message };
  }
  return undefined;
}

export function expandedSizeProblem(size: number): Problem | undefined {
  if (size <= MAX_VALUES) return undefined;
  return { line: 1, column: 1, path: '', message: `the file exceeds the limit of ${MAX_VALUES} values, with aliases written out` };
}

/**
 * A short text can expand to many values in 2 ways: each alias repeats the value of its anchor, and each route without the key `identities`
 * gets a list of all identities.
 */
export function valueLimitProblem(parsed: unknown): Problem | undefined {
  const values = [parsed];
  // The loop also visits the values that it appends, so it walks the whole tree.
  for (const value of values) {
    if (typeof value === 'object' && value !== null) values.push(...Object.values(value));
    if (values.length <= MAX_VALUES) continue;
    const message = `the file exceeds the limit of ${MAX_VALUES} values, with aliases and the identities of each route written out`;
    return { line: 1, column: 1, path: '', message };
  }
  return undefined;
}
