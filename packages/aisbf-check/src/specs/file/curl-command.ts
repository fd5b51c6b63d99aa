import { parseArgs } from 'node:util';
import { CommandError, readShellCommand, unresolvedIn, type Word } from './shell-command.js';

/** A spec keeps these parts of a curl command, but neither its host nor a credential. */
export interface CurlRequest {
  /** The path and the query. */
  readonly path: Word;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Word;
}

/** Matches `curl` before an option or an address, and so not in the sentences of a ticket. */
const CURL = /(?<=^|[\s;(|`])curl(?:\.exe)?[^\S\n]+(?=[-"'$\\^`<{“‘]|[\w.-]+[:/])/g;

export const holdsCurlCommand = (text: string): boolean => !/^\s*(\{|\[\s*[{"\]])/.test(text) && text.search(CURL) !== -1;

const BODY_OPTIONS = ['data', 'data-raw', 'data-binary', 'data-ascii', 'json'];
const OTHER_BODIES = ['form', 'upload-file', 'data-urlencode'];
/** Each short option that takes a value must be known, or that value would be read as more options. */
const SHORT_NAMES = {
  ...{ d: 'data', H: 'header', X: 'request', A: 'user-agent', e: 'referer', F: 'form', T: 'upload-file', u: 'user', b: 'cookie' },
  ...{ c: 'cookie-jar', o: 'output', w: 'write-out', m: 'max-time', x: 'proxy', D: 'dump-header', E: 'cert', U: 'proxy-user' },
};
const OPTIONS = Object.fromEntries([
  ...[...BODY_OPTIONS, ...OTHER_BODIES, 'url', 'oauth2-bearer'].map((name) => [name, { type: 'string' }] as const),
  ...Object.entries(SHORT_NAMES).map(([short, name]) => [name, { type: 'string', short }] as const),
]);

/** An option with its value. An argument without an option is an address. */
type Argument = Word & { readonly name: string };

function argumentsOf(words: readonly Word[]): readonly Argument[] {
  const { tokens } = parseArgs({ args: words.map(({ text }) => text), options: OPTIONS, strict: false, tokens: true });
  return tokens.flatMap((token) => {
    if (token.kind === 'option-terminator' || token.value === undefined) return [];
    const isOwnWord = token.kind === 'option' && !token.inlineValue;
    const offset = words[token.index + Number(isOwnWord)]?.offset ?? 0;
    return { name: token.kind === 'option' ? token.name : 'url', text: token.value, offset };
  });
}

export function failIfUnresolved({ text, offset }: Word, remedy = ''): void {
  const name = unresolvedIn(text);
  if (name === '$(...)') throw new CommandError(offset, 'no shell runs this command; replace $(...) by its output');
  if (name !== undefined)
    throw new CommandError(offset, `${name} has no value; add a line ${name.slice(1)}=VALUE above the command${remedy}`);
}

const CREDENTIAL_NAME = /key|token|secret|auth|cookie|pass|credential|signature|session|[cx]srf|jwt|^(sig|code)$/i;
/** These headers describe the connection or the way of the ticket's request, or make it another request. */
const HEADER_OF_THE_WAY =
  /^(host|connection|keep-alive|upgrade|expect|te|content-length|(accept|transfer)-encoding|forwarded|x-(forwarded|original|rewrite|http-method)-.*|x-real-ip|trace(parent|state))$/;

function headersOf(args: readonly Argument[]): Readonly<Record<string, string>> {
  // A node rejects curl's default type, so a command without this header must fail as a spec too.
  const contentType = args.some(({ name }) => name === 'json') ? 'application/json' : 'application/x-www-form-urlencoded';
  const headers = new Map([['content-type', contentType]]);
  for (const { name: option, text, offset } of args.filter(({ name }) => ['header', 'user-agent', 'referer'].includes(name))) {
    const [, written = '', value = ''] = /^([\w!#$%&*+.^|~-]+) *[:;](.*)$/s.exec(option === 'header' ? text : `${option}:${text}`) ?? [];
    const name = written.toLowerCase();
    // A header that is one variable, as in `-H "$AUTH"`, usually holds the token.
    if (name === '' && CREDENTIAL_NAME.test(unresolvedIn(text) ?? '')) continue;
    if (CREDENTIAL_NAME.test(name) || HEADER_OF_THE_WAY.test(name)) continue;
    failIfUnresolved({ text, offset });
    if (name === '' || /[^\t\x20-\x7e\xa0-\xff]/.test(value)) throw new CommandError(offset, 'not a valid header; write "Name: value"');
    if (value.trim() === '') headers.delete(name);
    else headers.set(name, value.trim());
  }
  return Object.fromEntries(headers);
}

function withoutCredentials(query: string): string {
  const kept = query.split('&').filter((parameter) => parameter !== '' && !CREDENTIAL_NAME.test(parameter.replace(/=.*/s, '')));
  return kept.length === 0 ? '' : `?${kept.join('&')}`;
}

/** Matches a variable or a placeholder in the place of the username: `$USER`, `<name>`, `{username}` or `YOUR_USERNAME`. */
const ANY_USER = /(?<=\/u\/)(?:\uE000[^/]*|<[^/]*>|\{[^/]*\}|(?:[A-Z]+_)?USER(?:_?NAME)?)(?=\/)/;

function pathOf(args: readonly Argument[], start: number): Word {
  const addresses = args.filter(({ name, text }) => name === 'url' && text.includes('/'));
  // The value of an option that is not listed above looks like an address too.
  const address = addresses.find(({ text }) => /\/(api|chat|v1)\//.test(text)) ?? addresses[0];
  if (address === undefined)
    throw new CommandError(start, 'the command has no address with a path, such as $URL/api/v1/chat/completions; write it out');
  const { text, offset } = address;
  const [, host = '', written = '', query = ''] = /^(?:\w+:\/\/)?([^/]*)([^?#]*)\??([^#]*)/.exec(text) ?? [];
  const hostVariable = unresolvedIn(host);
  if (hostVariable !== undefined && written.startsWith('/chat/'))
    throw new CommandError(offset, `a part of the path is in ${hostVariable}; write the whole path, such as /api/v1${written}`);
  const path = { text: written.replace(ANY_USER, '{{username}}') + withoutCredentials(query), offset };
  failIfUnresolved(path);
  if (!/\/chat\/completions\/?$/.test(written)) {
    const method = args.some(({ name }) => BODY_OPTIONS.includes(name)) ? 'POST' : 'GET';
    throw new CommandError(offset, `this is no chat; in place of chat, write request: ${method} ${path.text.replace(/\?.*/s, '')}`);
  }
  if (/[^\x21-\x7e]/.test(path.text))
    throw new CommandError(offset, 'the path has a space or a character outside ASCII; percent-encode it');
  return path;
}

function bodyOf(args: readonly Argument[], input: Word | undefined, start: number): Word {
  const other = args.find(({ name }) => OTHER_BODIES.includes(name));
  if (other !== undefined) throw new CommandError(other.offset, `--${other.name} sends no JSON; give the chat with -d`);
  const [body, second] = args.filter(({ name }) => BODY_OPTIONS.includes(name));
  if (body === undefined) throw new CommandError(start, 'the command has no -d; each line but the last must end with a backslash');
  if (second !== undefined) throw new CommandError(second.offset, 'the command has two bodies; keep one');
  const method = args.findLast(({ name }) => name === 'request');
  if (method !== undefined && method.text.toUpperCase() !== 'POST') throw new CommandError(method.offset, 'a chat is a POST; remove -X');
  if (body.text === '@-' && input !== undefined) return input;
  // A ticket comes from outside, so it must not choose a file of this machine.
  if (body.text.startsWith('@')) throw new CommandError(body.offset, "the body is in another file; paste it here, as -d '{ ... }'");
  return body;
}

function failIfNotForBash(text: string, { words, end }: { readonly words: readonly Word[]; readonly end: number }): void {
  const curly = words.find((word) => /^[“”‘’„–—]/.test(word.text));
  if (curly !== undefined) throw new CommandError(curly.offset, 'an editor has changed a quote or a dash here; type it again');
  const ofWindows =
    words.find((word) => word.text.startsWith('^'))?.offset ?? (/^`[^\S\n]*\n[^\S\n]*-/.test(text.slice(end)) ? end : undefined);
  if (ofWindows !== undefined) throw new CommandError(ofWindows, 'this command is written for Windows; use "Copy as cURL (bash)"');
}

/**
 * Reads the curl command in a pasted text. Prompts, sentences and output around it are ignored.
 * @throws {CommandError}
 */
export function readCurlCommand(text: string): CurlRequest {
  const start = text.search(CURL);
  const command = readShellCommand(text, start);
  failIfNotForBash(text, command);
  const end = command.input === undefined ? command.end : command.input.offset + command.input.text.length;
  const next = text.slice(end).search(/^[^\S\n]*(?:\$ )?curl[^\S\n]/m);
  if (next !== -1) throw new CommandError(end + next, 'a second curl command begins here; keep one in each file');
  const args = argumentsOf(command.words.slice(1));
  return { path: pathOf(args, start), headers: headersOf(args), body: bodyOf(args, command.input, start) };
}
