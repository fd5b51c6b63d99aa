import type { Secret } from './secret.js';

const hex = (byte: number): string => `\\x${byte.toString(16).padStart(2, '0')}`;

/** Escapes a text for `$'...'`, including the characters that a terminal would interpret or hide. */
const escapeControlCharacters = (text: string): string =>
  text
    .replaceAll('\\', '\\\\')
    .replaceAll("'", "\\'")
    .replaceAll('\n', '\\n')
    .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) => [...Buffer.from(character)].map(hex).join(''));

const NEEDS_NO_QUOTES = /^[A-Za-z0-9_./:=@%+,-]+$/;
/** Matches a control character, an invisible formatting character, or a line or paragraph separator. */
const CONTROL_CHARACTER = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

/**
 * Quotes one word for a shell, if the word needs quoting. A word with control characters gets the form `$'...'`, which bash, zsh and ksh
 * support (POSIX.1-2024, Shell Command Language, 2.2.2 and 2.2.4).
 */
export function shellQuote(word: string): string {
  if (NEEDS_NO_QUOTES.test(word)) return word;
  if (CONTROL_CHARACTER.test(word)) return `$'${escapeControlCharacters(word)}'`;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Returns the shell expression that reads a secret from a variable, or from the first line of a file. Use it in double quotes. */
export function shellSecret(name: string): string {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(name) ? `$${name}` : `$(head -n 1 ${shellQuote(name)})`;
}

/**
 * Returns the shell expression for the URL of Redis. The shell can read the URL only if all of it comes from one variable or file.
 * Otherwise the expression reads `REDIS_URL`, and asks the user to set that variable.
 */
export function shellRedisUrl({ url, isUrlComposed }: { readonly url: Secret; readonly isUrlComposed?: boolean }): string {
  const isVariableOrFile = /^\w+$|[/\\]/.test(url.name);
  // A composed URL mixes text from the cluster file with secrets.
  if (isVariableOrFile && !isUrlComposed) return shellSecret(url.name);
  return `\${REDIS_URL:?set it to redis.url of the cluster file}`;
}
