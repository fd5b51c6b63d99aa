import type { Release, Reply } from 'fake-aisbf/conformance';
import { type Access, classifyAccess, type Node, responseOf } from 'fake-aisbf/conformance';
import type { ErrorClass } from '../../model/observation.js';
import { oneLine } from '../../report/one-line.js';
import { classifyHttpError } from '../../runner/transports/http/classify-http.js';
import { ProxyError } from '../../runner/transports/http/proxy-error.js';

/** The two variable parts of the message `Failed to verify URL: WHY. Please PLEASE.` */
type Advice = readonly [why: string, please: string];

const ADVICE_BY_ERROR_CLASS: Readonly<Partial<Record<ErrorClass, Advice>>> = {
  refused: ['nothing listens there', 'check that the node runs and uses that port'],
  dns: ['there is no such host', 'check its spelling'],
  unreachable: ['the host is not reachable', 'check that this machine can reach it'],
  'connect-timeout': ['the connection timed out', 'check that the host is up and that the firewall accepts this machine'],
  'headers-timeout': [
    'it accepted the request and did not respond',
    'check whether the node hangs; a slow upstream blocks a whole released node',
  ],
  'body-timeout': ['its response was truncated', 'check whether the node hangs'],
  reset: ['it closed the connection', 'check that it is a node, and whether it requires https://'],
  closed: ['it closed the connection', 'check that it is a node, and whether it requires https://'],
  protocol: ['the response is not HTTP', 'check that it is a node, and whether it requires https://'],
};

/** Advice by OpenSSL error message. The first pattern that matches is used. */
const TLS_ADVICE: readonly (readonly [RegExp, ...Advice])[] = [
  [/wrong version number|packet length too long|http request/i, 'the server does not use TLS', 'give its address with http://'],
  [/UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_/, 'its certificate is not trusted here', 'name the authority that signed it with --ca FILE'],
  [/ERR_TLS_CERT_ALTNAME/, 'its certificate is for another name', 'give the address by a name that it is for'],
  [/CERT_|too weak/, 'its certificate is not valid', 'have it replaced'],
  [/./, 'the TLS handshake failed', 'check which protocol that port uses'],
];

const LOCAL_ERROR_ADVICE: Advice = ['this machine could not send the request', 'check its open files, ports and DNS'];

function adviceForTlsError(message: string): Advice | undefined {
  const match = TLS_ADVICE.find(([pattern]) => pattern.test(message));
  if (match === undefined) return undefined;
  const [, why, please] = match;
  return [why, please];
}

function adviceForError(error: unknown): Advice {
  const { class: kind, message } = classifyHttpError(error);
  const advice = kind === 'tls' ? adviceForTlsError(message) : ADVICE_BY_ERROR_CLASS[kind];
  const [why, please] = advice ?? LOCAL_ERROR_ADVICE;
  return [`${why} (${oneLine(message)})`, please];
}

const MAX_QUOTE_LENGTH = 160;

const quoteReply = ({ status, text }: Reply): string => oneLine(`${status} ${text}`, MAX_QUOTE_LENGTH);

const ADVICE_BY_REPLY: Readonly<Record<Exclude<Access, 'open'>, (reply: Reply) => Advice>> = {
  'token-unknown': (reply) => [
    `it does not know the token: ${quoteReply(reply)}`,
    "give one of the tokens that its aisbf.json lists; a user's token from the dashboard belongs in --user-token",
  ],
  'token-of-a-user': (reply) => [
    `the token is a user's: ${quoteReply(reply)}`,
    'give it as --user-token with --username, and as --token one that aisbf.json lists',
  ],
  'token-lost': (reply) => [
    `the token did not reach it: ${quoteReply(reply)}`,
    "find the proxy that removes the Authorization header, and give the node's own address",
  ],
  elsewhere: ({ status, location }) => [
    `it redirects: ${status}${location === undefined ? '' : ` to ${oneLine(location, MAX_QUOTE_LENGTH)}`}`,
    "give the node's own address",
  ],
  gateway: (reply) => [
    `a gateway responds instead: ${quoteReply(reply)}`,
    "check that the node behind it runs, and give the node's own address",
  ],
  'no-node': (reply) => [`the server is not an AISBF node: ${quoteReply(reply)}`, "check that the address is the node's own"],
};

export async function findAccessProblem(node: Node, releases: readonly Release[]): Promise<string | undefined> {
  const errorMessage = ([why, please]: Advice): string => `Failed to verify ${node.url}: ${why}. Please ${please}.`;
  try {
    const reply = await responseOf(node, { as: 'global', path: '/health' });
    const replyKind = classifyAccess(reply, releases);
    return replyKind === 'open' ? undefined : errorMessage(ADVICE_BY_REPLY[replyKind](reply));
  } catch (error) {
    return error instanceof ProxyError ? error.message : errorMessage(adviceForError(error));
  }
}
