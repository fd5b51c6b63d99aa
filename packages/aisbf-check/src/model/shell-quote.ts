import type { Secret } from './secret.js';

const NEEDS_NO_QUOTES = /^[A-Za-z0-9_./:=@%+,-]+$/;
/** Matches a control character, an invisible formatting character, or a line or paragraph separator. */
export const CONTROL_CHARACTER = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

const singleQuoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
const octal = (byte: number): string => `\\0${byte.toString(8).padStart(3, '0')}`;

/** Returns a command that writes the text. The command is one line, without characters that a terminal would interpret or hide. */
export function printfCommand(text: string): string {
  const escaped = text
    .replaceAll('\\', '\\\\')
    .replaceAll('\r', '\\r')
    .replaceAll('\n', '\\n')
    .replace(new RegExp(CONTROL_CHARACTER, 'gu'), (character) => [...Buffer.from(character)].map(octal).join(''));
  return `printf %b ${singleQuoted(escaped)}`;
}

/** `$(...)` drops line breaks at its end, so these are taken from IFS, which is a space, a tab and a line break. */
const LINE_BREAK = `\${IFS#??}`;

/** Quotes one word for any POSIX shell. It avoids `$'...'`, whose quotes dash reads differently, so that parts of the word would run. */
export function shellQuote(word: string): string {
  if (NEEDS_NO_QUOTES.test(word)) return word;
  if (!CONTROL_CHARACTER.test(word)) return singleQuoted(word);
  const trimmed = word.replace(/(?<!\n)\n+$/, '');
  return `"$(${printfCommand(trimmed)})${LINE_BREAK.repeat(word.length - trimmed.length)}"`;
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
  if (isVariableOrFile && !isUrlComposed) return shellSecret(url.name);
  return `\${REDIS_URL:?set it to redis.url of the cluster file}`;
}
