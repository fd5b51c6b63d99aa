import { split } from 'shlex';

/** An argument of a command, as the shell would pass it. */
export interface Word {
  readonly text: string;
  /** The word begins at this index of the pasted text. */
  readonly offset: number;
}

export interface ShellCommand {
  readonly words: readonly Word[];
  /** The here-document that the command gets as its standard input. */
  readonly input: Word | undefined;
  readonly end: number;
}

/** Says what cannot be read in a pasted command. Its message never quotes a value, which may be a token. */
export class CommandError extends Error {
  constructor(
    readonly offset: number,
    message: string,
  ) {
    super(message);
  }
}

// No shell runs, so a variable without a value stays in its word, between two private-use characters.
const unresolved = (name: string): string => `\uE000${name}\uE001`;

/** Returns the first variable or `$(...)` in a word whose value is not known. */
export const unresolvedIn = (text: string): string | undefined => /\uE000(\$[\w(.)]+)\uE001/.exec(text)?.[1];

type Variables = ReadonlyMap<string, string>;

const SUBSTITUTION = String.raw`\$\((?:[^()]|\([^()]{0,500}\)){0,2000}\)`;
const untilUnescaped = (quote: string): string => String.raw`[^${quote}\\]*(?:\\[^][^${quote}\\]*)*${quote}`;
/** A word consists of such pieces. `<your token>` is a placeholder in a ticket, and no redirection. */
const PIECE = new RegExp(
  [
    String.raw`(?<literal>\$'${untilUnescaped("'")}|'[^']*'|\\[^\s]|\\ (?! *\n))`,
    `"(?<quoted>${untilUnescaped('"')})`,
    String.raw`(?<bare>${SUBSTITUTION}|<\w[\w -]{0,40}>|\$?[^\s'"\\|;&<>()$\x60]+|\$)`,
  ].join('|'),
  'y',
);
/** A terminal shows `> ` at the start of a continued line, and a ticket often has spaces after the backslash. */
const SEPARATOR = /(?:[^\S\n]|\\[^\S\n]*\n(?:\s*> )?|\d?>[>&]?[^\S\n]*[^\s;|]+)*/y;
const EXPANSION = new RegExp(String.raw`\\([^])|\$(\w+)|\$\{(\w+)(?::?-([^{}]{0,200}))?\}|${SUBSTITUTION}|\x60[^\x60]*\x60`, 'g');
const HERE_DOCUMENT = /<<-?[^\S\n]*(?<quote>['"]?)(?<label>\w+)\k<quote>[^\n]*\n(?<body>[\s\S]*?)\n\s*\k<label>(?=\s|$)/y;
const ASSIGNMENT = /^[^\S\n]*(?:\$ )?(?:export )?([A-Za-z_]\w*)=/gm;

function matchAt(pattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(text);
}

/** Fills in variables as the shell does between double quotes, which shlex does not do. */
function expand(text: string, variables: Variables, escapable = '$`"\\'): string {
  return text.replace(EXPANSION, (written, escaped?: string, name?: string, braced?: string, fallback?: string) => {
    if (escaped === '\n') return '';
    if (escaped !== undefined) return escapable.includes(escaped) ? escaped : written;
    const variable = name ?? braced;
    return variable === undefined ? unresolved('$(...)') : (variables.get(variable) ?? fallback ?? unresolved(`$${variable}`));
  });
}

function wordAt(source: string, offset: number, variables: Variables): { readonly text: string; readonly end: number } {
  let text = '';
  let end = offset;
  for (let piece = matchAt(PIECE, source, end); piece !== null; piece = matchAt(PIECE, source, end)) {
    const { literal, quoted, bare = '' } = piece.groups ?? {};
    text += literal === undefined ? expand(quoted?.slice(0, -1) ?? bare, variables) : split(literal).join('');
    end += piece[0].length;
  }
  return { text, end };
}

function variablesBefore(source: string, offset: number): Variables {
  const variables = new Map<string, string>();
  for (const { 0: assignment, 1: name = '', index } of source.slice(0, offset).matchAll(ASSIGNMENT))
    variables.set(name, wordAt(source, index + assignment.length, variables).text);
  return variables;
}

function hereDocumentAt(source: string, offset: number, variables: Variables): Word | undefined {
  const { quote, body } = matchAt(HERE_DOCUMENT, source, offset)?.groups ?? {};
  if (body === undefined) return undefined;
  return { text: quote === '' ? expand(body, variables, '$`\\') : body, offset: source.indexOf('\n', offset) + 1 };
}

/**
 * Reads the command that begins at `start`, up to the end of its line, a pipe or a comment. Variables that the lines above set are filled in.
 * @throws {CommandError}
 */
export function readShellCommand(source: string, start: number): ShellCommand {
  const variables = variablesBefore(source, start);
  const words: Word[] = [];
  let offset = start;
  while (source[offset] !== '#') {
    const { text, end } = wordAt(source, offset, variables);
    if (/['"]/.test(source[end] ?? '')) throw new CommandError(end, 'this quote is never closed');
    if (end === offset) break;
    words.push({ text, offset });
    offset = end + (matchAt(SEPARATOR, source, end)?.[0].length ?? 0);
  }
  return { words, input: hereDocumentAt(source, offset, variables), end: offset };
}
