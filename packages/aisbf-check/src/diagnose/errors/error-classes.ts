import type { Exchange } from '../../contracts/exchange.js';
import { unique } from '../../judge/result-queries.js';

// Classifies error messages by their cause, regardless of the component that returned them.

/** Matches a provider's status as a node quotes it: `Error code: 404 - ...`, `Client error '404 Not Found' for url ...`, `... error (404)`. */
const QUOTED_STATUS = /(?:Error code: |(?:Client|Server) error '|error \()(\d{3})/;

/** The client library httpx appends this link to every status that it reports. */
const HELP_LINK = /\s*For more information check: \S+$/;

/** An error gets the first class whose pattern (`words`) or quoted provider status matches, so the narrow classes come first. */
const CLASSES = [
  { id: 'proxy', status: 407, words: /proxy authentication|ProxyError|(connect to|through|via) (the )?proxy|tunnel connection failed/i },
  { id: 'certificate', words: /certificate[_ ](verify|has expired|is not)|self.signed cert|unknown ca\b|hostname mismatch/i },
  { id: 'tls', words: /\[SSL[:\]]|SSLError|wrong.version.number|handshake (fail|error)|tlsv1 alert/i },
  {
    id: 'name-resolution',
    words:
      /name resolution|name or service not known|nodename nor servname|getaddrinfo|no address associated|no such host|(not|unable to) resolve|unknown \w+ server host/i,
  },
  { id: 'disk', words: /no space left|disk (is )?full|disk quota|read-only file system|disk i\/o error|table .{1,80} is full|MISCONF/i },
  { id: 'memory', words: /out of memory|cannot allocate memory|MemoryError|\bOOM\b|requires more system memory/i },
  { id: 'process-limit', words: /too many open files|can't start new thread|cannot assign requested address/i },
  { id: 'connection-limit', words: /too many connections|max number of clients|max_(user_)?connections|pool (is )?exhausted|PoolTimeout/i },
  { id: 'file-permission', words: /\[Errno 13\]/ },
  {
    id: 'software',
    words: /no module named|cannot import name|unexpected keyword argument|required positional argument|' is not defined/i,
  },
  { id: 'api-key', status: 401, words: /(invalid|incorrect|expired)[_ ](x-)?api[_ -]key|API key required/i },
  { id: 'login', words: /access denied for user|WRONGPASS|NOAUTH|invalid username-password/i },
  { id: 'rate-limit', status: 429, words: /rate.limit (reached|exceeded)|too many requests/i },
  { id: 'no-connection', words: /connection refused|all connection attempts failed|no route to host|network is unreachable/i },
  { id: 'broken-connection', words: /connection reset|server disconnected|peer closed connection|broken pipe/i },
  { id: 'timeout', words: /timed out|(Connect|Read)Timeout/i },
] as const satisfies readonly { readonly id: string; readonly status?: number; readonly words: RegExp }[];

export type QuotedErrorClass = (typeof CLASSES)[number]['id'];

/** Nodes return these messages for many different causes, so such a message neither supports nor contradicts a class. */
const VAGUE_MESSAGES = [
  /^$/,
  /^(Internal Server Error|Connection error\.|Provider temporarily unavailable)$/,
  /\(char \d+\)$/, // Python ends the message of a JSON syntax error with its position.
  /^No valid JSON/,
  /:$/, // The reason after the colon is empty.
];

const isVague = (message: string): boolean => VAGUE_MESSAGES.some((pattern) => pattern.test(message));

/** Returns the error message of a response. If a node tried several providers in turn, this is the error of the last attempt. */
export function errorTextOf({ reading: parsedResponse }: Exchange): string {
  const message = parsedResponse.meaning.lastError ?? parsedResponse.words;
  return message.replace(HELP_LINK, '');
}

/** Returns the provider's HTTP status that a node's error message quotes, or 0 if it quotes none. */
export const quotedStatusIn = (text: string): number => Number(QUOTED_STATUS.exec(text)?.[1] ?? 0);

export function classifyError(text: string): QuotedErrorClass | undefined {
  const status = quotedStatusIn(text);
  return CLASSES.find((errorClass) => ('status' in errorClass && errorClass.status === status) || errorClass.words.test(text))?.id;
}

/** Like `classifyError`, but `api-key` counts only if a provider wrote the error. Otherwise the rejected key is this tool's own token. */
function classOf(error: Exchange): QuotedErrorClass | undefined {
  const id = classifyError(errorTextOf(error));
  return id === 'api-key' && error.reading.author !== 'provider' ? undefined : id;
}

/** Returns the class that most of the specific (not vague) errors have, with those errors. Returns undefined if no class has a majority. */
export function majorityErrorClass<Error extends Exchange>(
  errors: readonly Error[],
): { readonly id: QuotedErrorClass; readonly errors: readonly Error[] } | undefined {
  const specific = errors.filter((error) => !isVague(errorTextOf(error)));
  const classes = specific.map(classOf);
  const hasMajority = (candidate: QuotedErrorClass | undefined): boolean =>
    classes.filter((other) => other === candidate).length > specific.length / 2;
  const id = unique(classes).find(hasMajority);
  return id && { id, errors: specific.filter((_, index) => classes[index] === id) };
}

/** True for the response that a node sends after an uncaught exception. The reason is only in the node's log. */
export const isBareServerError = ({ http }: Exchange): boolean => http?.status === 500 && http.body.trim() === 'Internal Server Error';
