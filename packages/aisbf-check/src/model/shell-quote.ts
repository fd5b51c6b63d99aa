import type { Secret } from './secret.js';

const hex = (byte: number): string => `\\x${byte.toString(16).padStart(2, '0')}`;

/** Escapes a text for `$'...'`, including the characters that a terminal would interpret or hide. */
const escapeControlCharacters = (text: string): string =>
  text
    .replaceAll('\\', '\\\\')
    .replaceAll("'", "\\'")
    .replaceAll('\n', '\\n')
    .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) => [...Buffer.from(character)].map(hex).join(''));

/**
 * Quotes one word for a shell; words that need no quoting stay as they are. In single quotes nothing has a meaning. Control characters need
 * dollar-single-quotes (POSIX.1-2024, Shell Command Language, 2.2.2 and 2.2.4; bash, zsh and ksh have both).
 */
export function shellQuote(word: string): string {
  if (/^[A-Za-z0-9_./:=@%+,-]+$/.test(word)) return word;
  return /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(word) ? `$'${escapeControlCharacters(word)}'` : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Returns the shell expression that reads a secret from its source: `$NAME` for a variable, `$(cat FILE)` for a file. Use it in double quotes. */
export function shellSecret(name: string): string {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(name) ? `$${name}` : `$(cat ${shellQuote(name)})`;
}

/**
 * Returns the shell expression for the URL of Redis. If the URL is written in the cluster file, even in part, no variable or record holds it.
 * The expression then makes the shell tell the user to set `REDIS_URL`.
 */
export function shellRedisUrl({ url, isUrlComposed }: { readonly url: Secret; readonly isUrlComposed?: boolean }): string {
  const isVariableOrFile = /^\w+$|[/\\]/.test(url.name);
  // A composed URL was put together from text in the cluster file and secrets.
  if (isVariableOrFile && !isUrlComposed) return shellSecret(url.name);
  return `\${REDIS_URL:?set it to redis.url of the cluster file}`;
}
