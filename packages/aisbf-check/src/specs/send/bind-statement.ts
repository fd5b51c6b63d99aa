import { isJsonList } from '../../model/json-value.js';
import type { SqlRequest, SqlValue } from '../../model/probe-request.js';
import { sqlPieces, withoutSqlComments } from '../../model/sql-text.js';
import type { Json } from '../../model/test-result.js';
import { asText, fillJson, fillText, VARIABLE, type Variables, valueIn, variablesIn } from '../variables.js';

type Statement = Pick<SqlRequest, 'sql' | 'params'>;

const ESCAPES: Readonly<Record<string, string>> = { 0: '\0', b: '\b', n: '\n', r: '\r', t: '\t', Z: '\x1a' };

/** Removes the quotes and escapes from a string literal. `\%` and `\_` keep their backslash, as in MySQL, because LIKE needs it. */
function stringValue(literal: string, escapes = ESCAPES): string {
  const quote = literal.charAt(0);
  const escapeOrDoubledQuote = new RegExp(String.raw`\\([^%_])|${quote}${quote}`, 'gs');
  return literal.slice(1, -1).replace(escapeOrDoubledQuote, (_, escaped?: string) => (escaped ? (escapes[escaped] ?? escaped) : quote));
}

/** `IN ()` is a syntax error. */
const EMPTY_LIST = 'SELECT NULL FROM DUAL WHERE FALSE';

/** Turns each variable, and each string that contains one, into a parameter. A list gives its items after `IN`, and is JSON elsewhere. */
export function bindStatement(template: string, variables: Variables): Statement {
  const params: SqlValue[] = [];
  const bind = (value: Json): string => {
    if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE';
    params.push(typeof value === 'number' || value === null ? value : asText(value));
    return '?';
  };
  const bindAfter = (before: string, value: Json): string => {
    const operator = /\bIN\s*(\([^()]*)?$/i.exec(before);
    if (!isJsonList(value) || operator === null) return bind(value);
    const items = value.length === 0 ? EMPTY_LIST : value.map(bind).join(', ');
    return operator[1] === undefined ? `(${items})` : items;
  };
  let sql = '';
  for (const { kind, text } of sqlPieces(withoutSqlComments(template))) {
    if (kind === 'string') sql += fillText(text, variables) === text ? text : bind(fillText(stringValue(text), variables));
    else if (kind === 'name') sql += fillText(text, variables, (name) => name.replaceAll('`', '``'));
    else if (kind === 'comment') sql += text;
    else
      sql += text.replace(VARIABLE, (placeholder, name: string, offset: number) =>
        bindAfter(sql + text.slice(0, offset), valueIn(variables, name) ?? placeholder),
      );
  }
  return { sql, params };
}

const STRING_OR_VARIABLE = new RegExp(String.raw`'(?:[^'\\]|\\.|'')*'|"(?:[^"\\]|\\.|"")*"|${VARIABLE.source}`, 'gs');

/** Returns the form of a statement that its probe key is derived from. It is never sent, and stored records need it unchanged. */
export function statementForKey(template: string, variables: Variables): Statement {
  const params: SqlValue[] = [];
  const sql = template.replace(STRING_OR_VARIABLE, (matched, name?: string) => {
    if (!matched.includes('?') && variablesIn(matched).length === 0) return matched;
    const value = name === undefined ? fillText(stringValue(matched, {}), variables) : fillJson(matched, variables);
    params.push(typeof value === 'number' ? value : asText(value));
    return '?';
  });
  return { sql, params };
}
