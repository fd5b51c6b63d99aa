import { unquoted, withoutInvisible } from './typing-mistakes.js';

/** Removes the quotes, spaces and invisible characters that shells, editors and `docker run --env-file` leave around a token or a URL. */
export const bareValue = (text: string): string => unquoted(withoutInvisible(text).trim()).trim();

/** The lookbehind changes no match. It only keeps the search fast in a text with many line breaks. */
const FINAL_LINE_BREAKS = /(?<![\r\n])[\r\n]+$/;

/** Removes only the line breaks at the end, because quotes and spaces may be part of a password. */
export const barePassword = (text: string): string => text.replace(FINAL_LINE_BREAKS, '');

/** These patterns match a pasted `NAME=value`. A real token may contain `=` too, so each pattern requires a typical variable name. */
const ASSIGNMENTS = [
  // export NAME=...
  /^(export|set) +\w+=/,
  // SOME_NAME=...
  /^[A-Z]+(_[A-Z0-9]+)+ *=[^=]/,
  // apiKey=..., token: ..., or PowerShell's $env:TOKEN=...
  /^(\$env:)?([a-z]\w*)?(token|key|secret|password|url|hook)( *=[^=]|: )/i,
];

/** Matches a lone `{` or `[`, and beginnings such as `{"key":`, `["text",` and `[{"key":`. */
const START_OF_JSON = /^[{[]\s*($|(\{\s*)?"[^"]*"\s*[:,\]])/;
/** Matches `${NAME}`, `$(command)` and `$SOME_NAME`. */
const UNEXPANDED_VARIABLE = /^\$(\{.*\}|\(.*\)|[A-Z]+(_[A-Z0-9]+)+)$/;
const VISIBLE_ASCII_ONLY = /^[\x21-\x7e]+$/;

/** No real secret is this long, because servers reject much shorter headers. */
const MAX_SECRET_LENGTH = 16_000;

/** Explains why a value cannot be a token or password, and what to do. Returns undefined if it can be one. The message never quotes the value. */
export function secretProblem(value: string, kind: 'token' | 'password'): string | undefined {
  if (value === '') return 'is empty';
  if (value.length > MAX_SECRET_LENGTH) return `exceeds the limit of ${MAX_SECRET_LENGTH} characters; keep only the ${kind}`;
  if (ASSIGNMENTS.some((pattern) => pattern.test(value))) return `looks like NAME=value; keep only the ${kind}`;
  if (START_OF_JSON.test(value)) return `looks like JSON; keep only the ${kind}`;
  if (kind === 'password') return undefined;
  if (UNEXPANDED_VARIABLE.test(value)) return 'holds a variable that was not expanded; put the token itself there';
  if (/^(# |```)/.test(value)) return 'is a comment or a Markdown fence; keep only the token';
  if (/[\r\n]/.test(value)) return 'has several lines; keep only the token';
  return VISIBLE_ASCII_ONLY.test(value) ? undefined : 'contains spaces or non-ASCII characters; copy the token again';
}
