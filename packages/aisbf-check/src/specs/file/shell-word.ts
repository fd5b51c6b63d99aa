import { isUtf8 } from 'node:buffer';
import { split } from 'shlex';
import type { SpecWarning } from '../../model/spec.js';

/** An argument of a command, as the shell would pass it. */
export interface Word {
  readonly text: string;
  /** The word begins at this index of the pasted text. */
  readonly offset: number;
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

/** Reports a mistake in a command, or a part that the spec does not send as curl would. The message never quotes a value. */
export type WarnAt = (offset: number, message: string, cause?: SpecWarning['cause']) => void;

// No shell runs, so a variable without a value stays in its word, between two private-use characters.
const unresolved = (name: string): string => `\uE000${name}\uE001`;

/** Returns the first variable or `$(...)` in a word whose value is not known. */
export const unresolvedIn = (text: string): string | undefined => /\uE000(\$[\w(.)]+)\uE001/.exec(text)?.[1];

export function failIfUnresolved({ text, offset }: Word, remedy = ''): void {
  const name = unresolvedIn(text);
  if (name === '$(...)') throw new CommandError(offset, 'no shell runs this command; replace $(...) by its output');
  if (name !== undefined)
    throw new CommandError(offset, `${name} has no value; add a line ${name.slice(1)}=VALUE above the command${remedy}`);
}

export function matchAt(pattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(text);
}

const LINKED_URL = String.raw`(https?://[^\s|<>()[\]]{1,2000})`;
/** Slack writes `<URL|label>`, Markdown `[label](URL)`, and Jira `[label|URL]`. */
export const LINK = String.raw`<${LINKED_URL}(?:\|[^<>\n]{0,2000})?>|\[[^[\]\n]{0,2000}\]\(${LINKED_URL}\)|\[(?:[^[\]|\n]{0,2000}\|)?${LINKED_URL}\]`;
/** Jira ends a code block with one of these tags, and inline code with `}}`. */
export const END_OF_CODE = String.raw`(?<!\$)\{(?:code|noformat|quote|panel)\}|(?<=[^\\]['"]|\s|completions)\}\}(?=[\s.,]|$)`;

const SUBSTITUTION = String.raw`\$\((?:[^()]|\([^()]{0,500}\)){0,2000}\)`;
const untilUnescaped = (quote: string): string => String.raw`[^${quote}\\]*(?:\\[^][^${quote}\\]*)*${quote}`;
/** A word consists of such pieces. `<your token>` is a placeholder in a ticket, and no redirection. */
const pieceBefore = (end: string): RegExp =>
  new RegExp(
    [
      String.raw`(?<ansi>\$'${untilUnescaped("'")})`,
      String.raw`'(?<single>[^']*)'|\\(?<escaped>\S| (?! *\n))`,
      String.raw`\$?"(?<quoted>${untilUnescaped('"')})`,
      String.raw`(?<markup>${LINK}|<\w[\w -]{0,40}>)`,
      String.raw`(?<bare>${SUBSTITUTION}|\$?(?:(?!${end})[^\s'"\\|;&<>()$\x60]){1,10000}|\$)`,
    ].join('|'),
    'y',
  );
const EXPANSION = new RegExp(
  String.raw`\\([^])|\$(\w+)|\$\{(\w+)(?:(:?-)([^{}]{0,200}))?\}|${SUBSTITUTION}|\x60[^\x60]*\x60|\$[-$?!#@*{[(]`,
  'g',
);
const ESCAPED_BYTES = /((?:\\x[89a-fA-F][\da-fA-F]|\\[23][0-7]{2})+)|\\./gs;

/** A few lines that double a variable would otherwise fill the memory. */
const MAX_CHARACTERS = 20_000_000;
const MAX_PIECES = 1_000_000;

export interface Expanded {
  readonly text: string;
  /** Says how bash would read this text differently. */
  readonly doubt?: string | undefined;
}

/** Reads `$'...'`. There, bash writes `\xc3\xb6` as the two bytes of one character, while shlex makes two characters of it. */
function readAnsiQuotes(written: string): Expanded {
  let doubt: string | undefined;
  const decoded = written.replace(ESCAPED_BYTES, (escapes, run?: string) => {
    if (run === undefined) return escapes;
    const codes = run.split('\\').slice(1);
    const bytes = Buffer.from(codes.map((code) => Number(code.startsWith('x') ? `0${code}` : `0o${code}`)));
    if (isUtf8(bytes)) return bytes.toString();
    doubt = 'curl sends bytes here that are not UTF-8, and the spec sends them as UTF-8; write the characters themselves';
    return escapes;
  });
  return { text: split(decoded).join(''), doubt };
}

/** Reads the words of one pasted text, and fills in its variables. */
export class WordReader {
  readonly variables = new Map<string, Expanded>();
  private readonly piece: RegExp;
  private characters = 0;
  private pieces = 0;

  constructor(private readonly source: string) {
    const opening = source.search(/\{\{curl |\{(?:code|noformat|quote|panel)[:}]/);
    const isFromJira = opening !== -1 && source.includes('curl', opening);
    this.piece = pieceBefore(isFromJira ? END_OF_CODE : '$');
  }

  private count({ length }: string, offset: number): void {
    this.characters += length;
    this.pieces += 1;
    if (this.characters > MAX_CHARACTERS || this.pieces > MAX_PIECES)
      throw new CommandError(offset, 'the command is too large once its variables are filled in; keep only the request');
  }

  /** Fills in variables as the shell does between double quotes, which shlex does not do. */
  expand({ text, offset }: Word, escapable = '$`"\\'): Expanded {
    let doubt: string | undefined;
    const fill = (written: string, escaped?: string, plain?: string, braced?: string, operator?: string, fallback?: string): string => {
      if (escaped === '\n') return '';
      if (escaped !== undefined) return escapable.includes(escaped) ? escaped : written;
      if (/^(`|\$\(.)/s.test(written)) return unresolved('$(...)');
      const name = plain ?? braced;
      if (name === undefined || fallback?.includes('$'))
        doubt = 'bash replaces a $ expression here, and the spec does not; write its value, or \\$ for a dollar sign';
      if (name === undefined) return written;
      const variable = this.variables.get(name);
      doubt ??= variable?.doubt;
      const value = operator === ':-' ? variable?.text || fallback : (variable?.text ?? fallback);
      this.count(value ?? '', offset);
      return value ?? unresolved(`$${name}`);
    };
    return { text: text.replace(EXPANSION, fill), doubt };
  }

  private readPiece({ groups = {}, index: offset }: RegExpExecArray): Expanded {
    const { ansi, single, escaped, markup, quoted, bare = '' } = groups;
    if (ansi !== undefined) return readAnsiQuotes(ansi);
    const literal = single ?? escaped;
    return literal === undefined ? this.expand({ text: quoted?.slice(0, -1) ?? markup ?? bare, offset }) : { text: literal };
  }

  /** `isSplit` says that bash makes several arguments of the word, at the spaces in a variable or at the commas in `{a,b}`. */
  wordAt(offset: number): Expanded & { readonly end: number; readonly isSplit: boolean } {
    let [text, unquoted, unquotedAsWritten] = ['', '', ''];
    let doubt: string | undefined;
    let end = offset;
    for (let match = matchAt(this.piece, this.source, end); match !== null; match = matchAt(this.piece, this.source, end)) {
      this.count(match[0], offset);
      const piece = this.readPiece(match);
      text += piece.text;
      doubt ??= piece.doubt;
      end += match[0].length;
      if (match.groups?.['bare'] === undefined) continue;
      unquoted += piece.text;
      unquotedAsWritten += match[0];
    }
    return { text, doubt, end, isSplit: /[ \t\n]/.test(unquoted) || /\{[^{,]*,/.test(unquotedAsWritten) };
  }
}
