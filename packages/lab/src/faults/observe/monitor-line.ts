/** A command that Redis received, as MONITOR reports it. */
export interface RedisCommand {
  /** The client's address, or `lua` for a script. Each node of the lab connects from a different address. */
  readonly host: string;
  /** The command's name in upper case, e.g. `SETEX`. */
  readonly command: string;
  /** The first argument, or an empty string if there is none. */
  readonly key: string;
}

/** Matches `+TIMESTAMP [DATABASE SOURCE] "word" "word"`. The source is `HOST:PORT`, `[IPV6]:PORT` or `lua`. */
const LINE = /^\+\d+\.\d+ \[\d+ (?<source>[^\]]+(?:\]:\d+)?)\] (?<words>".*")$/;
/** Matches one quoted word, which may contain backslash escapes. */
const WORD = /"((?:[^"\\]|\\.)*)"/g;
/** Matches a hexadecimal escape such as `\x1f`, or a one-character escape such as `\n`. */
const ESCAPE = /\\(?:x([0-9a-f]{2})|(.))/g;
const NAMED_ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };

/**
 * Parses a line of MONITOR output, e.g. `+1339518083.107412 [0 127.0.0.1:60866] "setex" "a:b" "10" "{\"c\":1}"`. Returns undefined for any
 * other line. Redis escapes unprintable bytes as `\xHH`; each becomes 1 character.
 */
export function parseMonitorLine(line: string): RedisCommand | undefined {
  const { source, words } = LINE.exec(line)?.groups ?? {};
  if (source === undefined || words === undefined) return undefined;
  const unescapedWords = [...words.matchAll(WORD)].map(([, word = '']) => unescapeWord(word));
  const [command = '', key = ''] = unescapedWords;
  const sourceWithoutPort = source.replace(/:\d+$/, '');
  const hostWithoutBrackets = sourceWithoutPort.replace(/^\[|\]$/g, '');
  return { host: hostWithoutBrackets, command: command.toUpperCase(), key };
}

function unescapeWord(word: string): string {
  return word.replace(ESCAPE, (_all, hex: string | undefined, named: string) =>
    hex === undefined ? (NAMED_ESCAPES[named] ?? named) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
