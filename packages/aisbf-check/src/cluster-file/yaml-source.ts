import { type Document, isMap, isPair, isScalar, LineCounter, parseDocument, visit, type YAMLParseError } from 'yaml';
import { REPLACEMENT_CHARACTER } from './decode-text.js';
import type { Problem } from './problem.js';
import {
  asPlainYaml,
  findTypingMistake,
  isInTypographicQuotes,
  TAB_INDENT_MESSAGE,
  TYPOGRAPHIC_DASH_MESSAGE,
  TYPOGRAPHIC_QUOTES_MESSAGE,
  UNQUOTED_VARIABLE_MESSAGE,
} from './typing-mistakes.js';
import { expandedSizeProblem, yamlLimitProblem } from './yaml-limits.js';
import { type Path, YamlTree } from './yaml-tree.js';

export type { Path };

export interface SourcePosition {
  readonly line: number;
  readonly column: number;
}

/** A value without quotes, which YAML may have converted or shortened. */
export interface PlainScalar {
  /** The value before its conversion, such as `007`. */
  readonly text: string;
  readonly tag: string | undefined;
  /** The text after the value on its line, such as a comment. */
  readonly restOfLine: string;
}

export interface YamlSource {
  readonly value: unknown;
  /** True if the text could not be parsed, so that it cannot be validated further. */
  readonly broken: boolean;
  readonly problems: readonly Problem[];
  /** Returns the position of the value at `path`, or that of its closest existing parent. */
  valueAt(path: Path): SourcePosition;
  keyAt(path: Path): SourcePosition;
  lineText(line: number): string;
  plainAt(path: Path): PlainScalar | undefined;
}

/** Our messages for the error codes of the YAML library. Its own messages quote the text, which may contain secrets. */
const MESSAGES: Readonly<Record<string, string>> = {
  DUPLICATE_KEY: 'duplicate key; remove one of the two',
  TAB_AS_INDENT: TAB_INDENT_MESSAGE,
  BAD_INDENT: 'wrong indentation; align this line with the others of its block',
  MULTILINE_IMPLICIT_KEY: 'a colon or the space after it is missing; write key: value',
  MISSING_CHAR: 'a closing quote, bracket or comma is missing here',
  BLOCK_AS_IMPLICIT_KEY: 'unexpected key; check the indentation here and on the next line, and quote a value that contains ": "',
  BAD_DQ_ESCAPE: 'a backslash in double quotes begins an escape; use single quotes for Windows paths and regular expressions',
  BAD_SCALAR_START: 'a value that begins with this character needs quotes',
  BAD_ALIAS: 'a value that begins with * or & needs quotes',
  TAG_RESOLVE_FAILED: 'a value that begins with ! needs quotes',
  BLOCK_IN_FLOW: 'a comma or a closing bracket is missing before this',
  MULTIPLE_DOCS: 'a second document begins here (---); move it to a file of its own',
  UNEXPECTED_TOKEN: `unexpected character (within { } and [ ], \${NAME} must be in quotes)`,
};

/** Returns a more exact message where one error code covers several mistakes. Of the user's text, it quotes at most a bracket. */
function specificMessage({ code, message }: YAMLParseError): string | undefined {
  if (code === 'MISSING_CHAR' && message.startsWith('Implicit map keys')) return MESSAGES['MULTILINE_IMPLICIT_KEY'];
  if (code === 'MISSING_CHAR' && message.startsWith('Comments')) return 'a space is missing before this comment';
  const closing = code === 'BAD_INDENT' ? /end with a ([}\]])$/.exec(message)?.[1] : undefined;
  return closing === undefined ? undefined : `a closing ${closing} is missing before this line, or the line needs more indentation`;
}

function typingMistakesIn(text: string, errorLines: readonly number[]): readonly Problem[] {
  const lines = text.split('\n');
  return errorLines.flatMap((line) => {
    const mistake = findTypingMistake(lines[line - 1] ?? '');
    return mistake === undefined ? [] : [{ line, path: '', ...mistake }];
  });
}

const NO_ANCHOR_MESSAGE = 'an alias (*NAME) has no anchor (&NAME) before it; a text that begins with * needs quotes';

const OTHER_ENCODING_MESSAGE =
  'this character is not UTF-8; the file was saved in another encoding, such as Windows-1252 or Latin-1. Save it as UTF-8';
const ZERO_BYTES_MESSAGE =
  'zero bytes; the file is binary, UTF-32, or UTF-16 without a byte order mark (as after >> in PowerShell). Save it as UTF-8';

function misreadValuesIn(document: Document.Parsed, text: string, positionAt: (offset: number) => SourcePosition): readonly Problem[] {
  const problems: Problem[] = [];
  const report = (offset: number, message: string): void => void problems.push({ ...positionAt(offset), path: '', message });
  visit(document, {
    // YAML reads `{{name}}` as a map whose key is a map.
    Map(_key, { items, range }) {
      if (items.some(({ key }) => isMap(key))) report(range?.[0] ?? 0, UNQUOTED_VARIABLE_MESSAGE);
    },
    Scalar(_key, { type, value, range }, parents) {
      const [start = 0, end = 0] = range ?? [];
      if (text.slice(start, end).includes(REPLACEMENT_CHARACTER))
        return report(text.indexOf(REPLACEMENT_CHARACTER, start), OTHER_ENCODING_MESSAGE);
      const pair = parents.at(-1);
      // The key `reason` holds prose, which may contain typographic quotes and dashes.
      const isReason = isPair(pair) && isScalar(pair.key) && pair.key.value === 'reason';
      if (type !== 'PLAIN' || typeof value !== 'string' || isReason) return;
      if (isInTypographicQuotes(value)) report(start, TYPOGRAPHIC_QUOTES_MESSAGE);
      else if (findTypingMistake(value)?.message === TYPOGRAPHIC_DASH_MESSAGE) report(start, TYPOGRAPHIC_DASH_MESSAGE);
    },
  });
  return problems;
}

const unparsedSource = (problem: Problem): YamlSource => ({
  value: undefined,
  broken: true,
  problems: [problem],
  valueAt: () => problem,
  keyAt: () => problem,
  lineText: () => '',
  plainAt: () => undefined,
});

function libraryProblemsIn(document: Document.Parsed, text: string, positionAt: (offset: number) => SourcePosition): readonly Problem[] {
  const errorLines = new Set<number>();
  const problems: Problem[] = [];
  for (const error of document.errors) {
    const position = positionAt(error.pos[0]);
    if (errorLines.has(position.line)) continue;
    errorLines.add(position.line);
    const key = error.code === 'DUPLICATE_KEY' ? keyAtStartOf(text.slice(error.pos[0])) : '';
    problems.push({
      ...position,
      path: key,
      message: specificMessage(error) ?? MESSAGES[error.code] ?? 'invalid YAML; check the quotes, colons and indentation of this line',
    });
  }
  return problems;
}

/** Mistakes are returned as problems with line and column, and are not thrown. */
export function readYaml(written: string): YamlSource {
  const text = asPlainYaml(written);
  const tooLarge = yamlLimitProblem(text);
  if (tooLarge !== undefined) return unparsedSource(tooLarge);
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, merge: true });

  const positionAt = (offset: number): SourcePosition => {
    const { line, col } = lines.linePos(offset);
    return { line, column: col };
  };
  const tree = new YamlTree(document);
  const tooManyValues = expandedSizeProblem(tree.expandedSize());
  if (tooManyValues !== undefined) return unparsedSource(tooManyValues);

  const libraryProblems = libraryProblemsIn(document, text, positionAt);
  const errorLines = libraryProblems.map(({ line }) => line);
  const hasZeroBytes = text.includes('\0');
  const hasSyntaxError = hasZeroBytes || document.errors.some((error) => error.code !== 'DUPLICATE_KEY');
  const findMistakes = (): readonly Problem[] => {
    if (hasZeroBytes) return [{ ...positionAt(text.indexOf('\0')), path: '', message: ZERO_BYTES_MESSAGE }];
    return hasSyntaxError ? typingMistakesIn(text, errorLines) : misreadValuesIn(document, text, positionAt);
  };
  const mistakes = findMistakes();
  // If a known mistake broke the syntax, the library's errors are mostly its consequences, so only the mistakes are reported.
  const isExplainedByMistakes = hasSyntaxError && mistakes.length > 0;
  const problems: Problem[] = isExplainedByMistakes ? [...mistakes] : [...libraryProblems, ...mistakes];
  if (!hasSyntaxError) {
    for (const { range } of tree.aliasesWithoutAnchor)
      problems.push({ ...positionAt(range?.[0] ?? 0), path: '', message: NO_ANCHOR_MESSAGE });
  }

  const hasUnquotedVariable = mistakes.some(({ message }) => message === UNQUOTED_VARIABLE_MESSAGE);
  const isConvertible = !hasSyntaxError && tree.aliasesWithoutAnchor.length === 0 && !hasUnquotedVariable;
  // -1 turns off the library's alias limit, which would refuse an anchor that is used 100 times. The size is already checked above.
  const converted = isConvertible ? tryConvert(() => document.toJS({ maxAliasCount: -1 })) : undefined;
  if (converted?.ok === false) problems.push({ line: 1, column: 1, path: '', message: 'a merge key (<<) takes only maps' });
  return {
    value: converted?.ok ? converted.value : undefined,
    broken: converted?.ok !== true,
    problems,
    valueAt: (path) => positionAt(tree.offsetsAt(path).value),
    keyAt: (path) => positionAt(tree.offsetsAt(path).key),
    lineText: (line) => text.slice(lines.lineStarts[line - 1], lines.lineStarts[line]).trimEnd(),
    plainAt(path) {
      const scalar = tree.plainScalarAt(path);
      if (scalar === undefined) return undefined;
      const { source = '', tag, range } = scalar;
      // An empty value stands after the space that follows its key.
      const end = (range?.[1] ?? 0) - (source === '' ? 1 : 0);
      return { text: source, tag, restOfLine: text.slice(end, lines.lineStarts[positionAt(end).line]).trimEnd() };
    },
  };
}

const keyAtStartOf = (text: string): string => /^["']?([\w.-]+)/.exec(text)?.[1] ?? '';

/** The library throws if `<<` merges something that is not a map. Its message quotes the text, so it is discarded. */
function tryConvert(read: () => unknown): { readonly ok: true; readonly value: unknown } | { readonly ok: false } {
  try {
    return { ok: true, value: read() };
  } catch {
    return { ok: false };
  }
}
