/** A piece of an SQL statement. A `name` is an identifier in backticks. */
export interface SqlPiece {
  readonly kind: 'code' | 'string' | 'name' | 'comment';
  readonly text: string;
}

const NOT_CODE_PATTERNS = [
  /'(?:[^'\\]|\\.|'')*'/,
  /"(?:[^"\\]|\\.|"")*"/,
  /`(?:[^`]|``)*`/,
  // The server executes a comment that begins with `!` or `M!`.
  /\/\*(?!M?!).*?(?:\*\/|$)/,
  /(?:--(?=\s|$)|#)[^\n]*/,
];
const NOT_CODE = new RegExp(`(${NOT_CODE_PATTERNS.map(({ source }) => source).join('|')})`, 's');
const KIND_BY_QUOTE: Readonly<Record<string, SqlPiece['kind']>> = { "'": 'string', '"': 'string', '`': 'name' };

export const sqlPieces = (statement: string): readonly SqlPiece[] =>
  statement.split(NOT_CODE).map((text, index) => ({ kind: index % 2 === 0 ? 'code' : (KIND_BY_QUOTE[text.charAt(0)] ?? 'comment'), text }));

/** Returns the statement with a space in place of each comment, string and quoted name. */
export const sqlCodeOf = (statement: string): string =>
  sqlPieces(statement)
    .map(({ kind, text }) => (kind === 'code' ? text : ' '))
    .join('');

/** Optimizer hints are written as comments, but they stay. */
export const withoutSqlComments = (statement: string): string =>
  sqlPieces(statement)
    .map(({ kind, text }) => (kind === 'comment' && !text.startsWith('/*+') ? ' ' : text))
    .join('')
    .trim();

const SQL_WRITE = /\b(INTO|UPDATE|DELETE|LOCK|FOR\s+SHARE|GET_LOCK)\b/i;

/** Returns the keyword with which a statement does more than read. Even a SELECT or WITH can write a file, change rows or hold locks. */
export const writingKeywordIn = (statement: string): string | undefined => SQL_WRITE.exec(sqlCodeOf(statement))?.[0].toUpperCase();
