import type { Release, Reply } from 'fake-aisbf/conformance';
import { type Door, doorOf, type Node, responseOf } from 'fake-aisbf/conformance';
import type { ErrorClass } from '../../model/observation.js';
import { classifyHttpError } from '../../probe/transports/http/classify-http.js';
import { ProxyError } from '../../probe/transports/http/proxy-error.js';
import { oneLine } from '../../report/one-line.js';

type Advice = readonly [why: string, please: string];

const SILENCE: Readonly<Partial<Record<ErrorClass, Advice>>> = {
  refused: ['nothing listens there', 'check that the node runs and uses that port'],
  dns: ['there is no such host', 'check its spelling'],
  unreachable: ['the host is not reachable', 'check that this machine can reach it'],
  'connect-timeout': ['the connection timed out', 'check that the host is up and that the firewall accepts this machine'],
  'headers-timeout': [
    'it accepted the request and did not respond',
    'check whether the node hangs; a slow upstream blocks a whole released node',
  ],
  'body-timeout': ['its response was truncated', 'check whether the node hangs'],
  reset: ['it hung up', 'check that it is a node, and whether it wants https://'],
  closed: ['it hung up', 'check that it is a node, and whether it wants https://'],
  protocol: ['the response is not HTTP', 'check that it is a node, and whether it wants https://'],
};

/** By what OpenSSL says; the first that fits. */
const TLS: readonly (readonly [RegExp, ...Advice])[] = [
  [/wrong version number|packet length too long|http request/i, 'the server does not use TLS', 'give its address with http://'],
  [/UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_/, 'its certificate is not trusted here', 'name the authority that signed it with --ca FILE'],
  [/ERR_TLS_CERT_ALTNAME/, 'its certificate is for another name', 'give the address by a name that it is for'],
  [/CERT_|too weak/, 'its certificate is not valid', 'have it replaced'],
  [/./, 'the TLS handshake failed', 'check which protocol that port uses'],
];

function silence(error: unknown): Advice {
  const { class: kind, message } = classifyHttpError(error);
  const [, ...tls] = TLS.find(([words]) => kind === 'tls' && words.test(message)) ?? [];
  const [why, please] = (tls.length === 0 ? SILENCE[kind] : tls) ?? [
    'this machine could not send the request',
    'check its open files, ports and DNS',
  ];
  return [`${why} (${oneLine(message)})`, please];
}

const shown = ({ status, text }: Reply): string => oneLine(`${status} ${text}`, 160);

const DOORS: Readonly<Record<Exclude<Door, 'open'>, (reply: Reply) => Advice>> = {
  'token-unknown': (reply) => [
    `it does not know the token: ${shown(reply)}`,
    "give one of the tokens that its aisbf.json lists; a user's, of the dashboard, is --user-token",
  ],
  'token-of-a-user': (reply) => [
    `the token is a user's: ${shown(reply)}`,
    'give it as --user-token with --username, and as --token one that aisbf.json lists',
  ],
  'token-lost': (reply) => [
    `the token did not reach it: ${shown(reply)}`,
    "find the proxy that removes the Authorization header, and give the node's own address",
  ],
  elsewhere: ({ status, location }) => [
    `it redirects: ${status}${location === undefined ? '' : ` to ${oneLine(location, 160)}`}`,
    "give the node's own address",
  ],
  gateway: (reply) => [
    `a gateway responds instead: ${shown(reply)}`,
    "check that the node behind it runs, and give the node's own address",
  ],
  'no-node': (reply) => [`the server is not an AISBF node: ${shown(reply)}`, "check that the address is the node's own"],
};

/** Asks whether there is a node that takes the token; where not, the words that say why nothing can be compared. */
export async function closedDoor(node: Node, releases: readonly Release[]): Promise<string | undefined> {
  const problem = ([why, please]: Advice): string => `Failed to verify ${node.url}: ${why}. Please ${please}.`;
  try {
    const reply = await responseOf(node, { as: 'global', path: '/health' });
    const door = doorOf(reply, releases);
    return door === 'open' ? undefined : problem(DOORS[door](reply));
  } catch (error) {
    return error instanceof ProxyError ? error.message : problem(silence(error));
  }
}
