import type { Entry } from '../../cluster-file/cluster.js';
import { revealHeaders } from '../../cluster-file/entry-headers.js';
import { REFERENCE } from '../../cluster-file/value-sources.js';
import { CREDENTIAL_NAME } from '../../model/header-names.js';
import type { Argument } from './curl-options.js';
import { type Credential, isMisplacedToken, MASK } from './curl-token.js';
import { CommandError, failIfUnresolved, unresolvedIn, type WarnAt, type Word } from './shell-word.js';

type Header = Word & { readonly name: string };

const CONNECTION_HEADER = /^(connection|keep-alive|expect|te|accept-encoding|trace(parent|state))$/;
/** A ticket comes from outside, so it must not reroute its request or claim another sender. */
const ROUTING_HEADER =
  /^(host|upgrade|content-length|transfer-encoding|forwarded|x-(forwarded|original|rewrite|http-method)-.*|x-real-ip)$/;
const JSON_TYPE = /^application\/([^;]*\+)?json\s*(;|$)/i;

const HEADER_OF_OPTION = new Map([
  ['user-agent', 'user-agent:'],
  ['referer', 'referer:'],
  ['cookie', 'cookie:'],
  ['oauth2-bearer', 'authorization:Bearer '],
]);

function parseHeader({ text, offset }: Word, warn: WarnAt): Header {
  const [, name, separator, value = ''] = /^([\w!#$%&*+.^|~-]+)( *[:;])(.*)$/s.exec(text) ?? [];
  if (name === undefined) {
    // A header that is one variable, as in `-H "$AUTH"`, usually holds the token.
    if (CREDENTIAL_NAME.test(unresolvedIn(text) ?? ''))
      return { name: text.startsWith('\uE000') ? 'authorization' : 'malformed token', text: 'Bearer', offset };
    failIfUnresolved({ text, offset });
    throw new CommandError(offset, 'not a valid header; write "Name: value"');
  }
  if (separator !== ':') warn(offset, 'no colon follows the name of this header, so curl and the spec differ; write "Name: value"');
  return { name: name.toLowerCase(), text: value.trim(), offset };
}

/** In curl, `-H` overrides an option such as `-A`, of which the last one counts. */
function writtenHeaders(args: readonly Argument[], warn: WarnAt): readonly Header[] {
  const explicit = args.filter(({ name }) => name === 'header').map((header) => parseHeader(header, warn));
  const implied = [...HEADER_OF_OPTION].flatMap(([option, prefix]) => {
    const last = args.findLast(({ name }) => name === option);
    return last === undefined ? [] : parseHeader({ ...last, text: prefix + last.text }, warn);
  });
  return [...explicit, ...implied.filter(({ name }) => explicit.every((header) => header.name !== name))];
}

function addHeader(headers: Map<string, Header>, header: Header, warn: WarnAt): void {
  const { name, text, offset } = header;
  failIfUnresolved(header);
  if (/[^\t\x20-\x7e\xa0-\xff]/.test(text)) throw new CommandError(offset, 'not a valid header; write "Name: value"');
  if (/[\xa0-\xff]/.test(text)) warn(offset, 'curl sends this header in UTF-8, and the spec does not; use ASCII');
  const first = headers.get(name)?.text;
  if (!first) headers.set(name, header);
  else if (first !== text) warn(offset, 'this header is repeated, and the spec sends only the first; keep one');
}

function warnOfOtherValues(headers: Iterable<Header>, entry: Entry, warn: WarnAt): void {
  const declared = new Map(Object.entries(revealHeaders(entry) ?? {}));
  for (const { name, text, offset } of headers) {
    const value = declared.get(name);
    if (value === undefined || value === text || MASK.test(text)) continue;
    warn(offset, `the balancer gets ${name} from entry.headers, like the secret beside it, and not this value; remove this header`);
  }
}

/** Returns the headers that a spec sends, and those that it drops as credentials. */
export function readHeaders(args: readonly Argument[], host: string, body: Word, entry: Entry | undefined, warn: WarnAt) {
  const declared = new Map(Object.entries(entry?.headers ?? {}));
  let prefersEntryHeaders = false;
  const setByCurl: Readonly<Record<string, string>> = { host, 'content-length': String(Buffer.byteLength(body.text)) };
  const headers = new Map<string, Header>();
  const credentials: Credential[] = [];
  const written = writtenHeaders(args, warn);
  const authorization = written.find(({ name }) => name === 'authorization')?.text;
  for (const header of written) {
    const { name, text, offset } = header;
    if (CONNECTION_HEADER.test(name) || setByCurl[name] === text) continue;
    const isCredential = CREDENTIAL_NAME.test(name) || isMisplacedToken(header, authorization);
    const cannotBeSent = isCredential || unresolvedIn(text) !== undefined;
    const declaredValue = declared.get(name);
    // The cluster file takes each secret from a variable.
    if (declaredValue?.match(REFERENCE) && (cannotBeSent || MASK.test(text))) prefersEntryHeaders = true;
    if (cannotBeSent && declaredValue !== undefined) continue;
    if (isCredential) credentials.push({ ...header, place: 'header' });
    else if (ROUTING_HEADER.test(name)) warn(offset, 'the spec does not send this header; remove it, unless it changes the response');
    else addHeader(headers, header, warn);
  }
  if (prefersEntryHeaders && entry !== undefined) warnOfOtherValues(headers.values(), entry, warn);
  // A node rejects curl's default type, so a command without this header must fail as a spec too.
  const defaultType = args.some(({ name }) => name === 'json') ? 'application/json' : 'application/x-www-form-urlencoded';
  const type = headers.get('content-type') ?? { text: defaultType, offset: body.offset };
  if (!JSON_TYPE.test(type.text))
    warn(type.offset, 'the command lacks the content type of JSON, for which nodes return 500; send "Content-Type: application/json"');
  const sent = [{ ...type, name: 'content-type' }, ...headers.values()].filter(({ text }) => text !== '');
  return { headers: Object.fromEntries(sent.map(({ name, text }) => [name, text])), credentials, prefersEntryHeaders };
}
