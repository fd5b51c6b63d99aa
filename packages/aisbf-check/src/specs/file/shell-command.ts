import { CommandError, END_OF_CODE, matchAt, unresolvedIn, type WarnAt, type Word, WordReader } from './shell-word.js';

export interface ShellCommand {
  readonly words: readonly Word[];
  /** The here-document that the command gets as its standard input. */
  readonly input: (Word & { readonly end: number }) | undefined;
  /** The words end at this index. */
  readonly end: number;
}

const MAX_WORDS = 10_000;

/** A terminal shows `> ` at the start of a continued line. Before the name of a file, it is a redirection. */
const PROMPT = String.raw`\s*> (?!(?:/dev/null|[\w/.][\w/.-]{0,200}\.\w+)(?:\s|$))`;
const SEPARATOR = new RegExp(String.raw`[^\S\n]+|\\[^\S\n]*\n(?:${PROMPT})?|[\d&]?>[>&]?[^\S\n]*[^\s;|]+`, 'y');
const HERE_DOCUMENT = /<<-?[^\S\n]*(?<quote>['"]?)(?<label>\w{1,200})\k<quote>/y;
const ASSIGNMENT = /(?:^|; |&& |```|\{(?:code|noformat)[^{}\n]{0,80}\})[ \t\xa0]*(?:\$ )?(?:export )?([A-Za-z_]\w*)(\+?)=/gm;
/** These may follow a command without changing its request. */
const HARMLESS_END = new RegExp(
  String.raw`$|[\n#)]|\\\s*$|\|(?!\|)|\x60(?![\w/])|${END_OF_CODE}|(?:;|&&?|\|\|)[ \t]*(?:$|[\n#)}\\\x60]|(?:done|fi|then|do|echo|printf|sleep|wait|true|exit|break|cat|jq|curl)\b)`,
  'y',
);
const OPTION_ON_NEXT_LINE = /(?:#[^\n]*)?\n(?:\s*#[^\n]*\n){0,20}\s*(?:> )?(?=-[a-zA-Z]{1,4}(?:[\s'"]|$)|--[a-z])/y;

function readVariables(source: string, start: number, reader: WordReader): void {
  for (const { 0: assignment, 1: name = '', 2: plus, index } of source.slice(0, start).matchAll(ASSIGNMENT)) {
    const { text, doubt, end } = reader.wordAt(index + assignment.length);
    const earlier = plus === '+' ? reader.variables.get(name) : undefined;
    const isPrefix = matchAt(/(?:[ \t]|\\\n){1,200}(?:\w+=\S{0,500} ){0,9}curl\b/y, source, end) !== null;
    reader.variables.set(name, {
      text: (earlier?.text ?? '') + text,
      doubt: isPrefix
        ? 'bash does not fill in a variable that is set in front of curl, but the spec does; set it on a line of its own'
        : (doubt ?? earlier?.doubt),
    });
  }
}

/** Replaces the quoted values of variables by spaces, because a prompt there may quote a command. Offsets stay the same. */
export function withoutValues(source: string): string {
  const reader = new WordReader(source);
  let blanked = '';
  for (const { 0: assignment, index } of source.matchAll(ASSIGNMENT)) {
    const start = index + assignment.length;
    if (start < blanked.length || matchAt(/\$?['"]/y, source, start) === null) continue;
    const { text, end } = reader.wordAt(start);
    if (unresolvedIn(text) !== '$(...)') blanked += source.slice(blanked.length, start) + ' '.repeat(end - start);
  }
  return blanked + source.slice(blanked.length);
}

function skipSeparators(source: string, start: number, warn: WarnAt): number {
  let offset = start;
  for (let match = matchAt(SEPARATOR, source, offset); match !== null; match = matchAt(SEPARATOR, source, offset)) {
    if (/^\\[^\n]/.test(match[0]))
      warn(offset, 'a space follows this backslash, so bash ends the command here, while the spec reads on; remove the space');
    else if (/[^\S \t\n]/.test(match[0])) warn(offset, 'bash does not take this character for a space, but the spec does; type it again');
    offset += match[0].length;
  }
  if (source.slice(start, offset) === '\\\n' && /[^\s|]/.test(source[offset] ?? ''))
    warn(start, 'bash joins the words around this backslash, and the spec does not; put a space before it');
  return offset;
}

function readHereDocument(source: string, opening: RegExpExecArray, reader: WordReader, warn: WarnAt): ShellCommand['input'] {
  const { quote, label } = opening.groups ?? {};
  const offset = source.indexOf('\n', opening.index) + 1;
  const closing = matchAt(new RegExp(String.raw`\n[^\S\n]*${label}(?=[\s\x60{]|$)`, 'g'), source, offset);
  if (offset === 0 || closing === null) return undefined;
  const written = source.slice(offset, closing.index);
  const { text, doubt } = quote === '' ? reader.expand({ text: written, offset }, '$`\\') : { text: written };
  if (doubt !== undefined) warn(offset, doubt);
  return { text, offset, end: closing.index };
}

function warnOfUnreadRest(source: string, end: number, warn: WarnAt): void {
  if (matchAt(HARMLESS_END, source, end) === null)
    warn(end, 'the spec ignores the rest of this line; remove it, or use quotes if it belongs to the request');
  const gap = matchAt(OPTION_ON_NEXT_LINE, source, end);
  if (gap !== null)
    warn(end + gap[0].length, 'the command ends before this option, so it is not sent; end each line above it with a backslash');
}

/**
 * Reads the command that begins at `start`, up to the end of its line, a pipe or a comment. Variables that the lines above set are filled in.
 * @throws {CommandError}
 */
export function readShellCommand(source: string, start: number, warn: WarnAt): ShellCommand {
  const reader = new WordReader(source);
  readVariables(source, start, reader);
  const words: Word[] = [];
  let offset = start;
  while (source[offset] !== '#') {
    const { text, doubt, end, isSplit } = reader.wordAt(offset);
    if (/['"]/.test(source[end] ?? '')) throw new CommandError(end, 'this quote is never closed');
    if (end === offset) break;
    if (words.length === MAX_WORDS) throw new CommandError(offset, `the command has more than ${MAX_WORDS} words; keep only the request`);
    if (doubt !== undefined) warn(offset, doubt);
    if (isSplit) warn(offset, 'bash splits this into several words, and the spec does not; write it out, in quotes');
    words.push({ text, offset });
    offset = skipSeparators(source, end, warn);
  }
  const opening = matchAt(HERE_DOCUMENT, source, offset);
  warnOfUnreadRest(source, skipSeparators(source, offset + (opening?.[0].length ?? 0), warn), warn);
  return { words, input: opening === null ? undefined : readHereDocument(source, opening, reader, warn), end: offset };
}
