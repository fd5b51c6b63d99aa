import { gzipSync } from 'node:zlib';
import { type BadPlace, closedPlace, http2Place, rawPlace, saying, tlsPlace } from './servers.js';

export interface BadTarget {
  readonly name: string;
  /** The expected outcome: the error class of a request without a response, or `answered`. */
  readonly met: readonly string[];
  /** Text that the reason of some test case must contain. */
  readonly says: RegExp;
  /** @param good a healthy node; if it is given, only chats get the bad response */
  readonly open: (good?: string) => Promise<BadPlace>;
  /** True if the target cannot misbehave for chats alone, because there is no connection to forward. */
  readonly whole?: true;
  /** True if the response never ends and does not grow too large quickly. */
  readonly endless?: true;
}

const JSON_TYPE = 'content-type: application/json';

/** This body has every field that any contract reads, each with the wrong type. */
const WRONG_TYPES = JSON.stringify({
  status: 5,
  version: {},
  message: [],
  object: 7,
  data: 'none',
  providers: 3,
  rotations: 'none',
  autoselect: 1,
  choices: {},
  usage: 'much',
  error: 12,
  detail: 4,
});

/** This is the body of a healthy node, to be served as an image. */
const RIGHT = JSON.stringify({
  status: 'ok',
  version: '0.99.87',
  message: 'AI Proxy Server is running',
  object: 'list',
  data: [{ id: 'p/m', object: 'model', created: 1, owned_by: 'p' }],
  providers: {},
});

const garbage = /is no |is not a (valid chunk|stream)|did not get an HTTP|instead of 200|garbage|not a completion|understood|unexpected/i;

/** The 20 misbehaving targets, in the order of the table. */
export const badTargets: readonly BadTarget[] = [
  {
    name: 'empty body',
    met: ['answered'],
    says: garbage,
    open: (good) => rawPlace(saying(`200 OK\r\n${JSON_TYPE}\r\ncontent-length: 0`), good),
  },
  {
    name: 'HTML with 200',
    met: ['answered'],
    says: garbage,
    open: (good) => rawPlace(saying('200 OK\r\ncontent-type: text/html', '<!doctype html><title>Welcome to nginx!</title>'), good),
  },
  { name: 'wrong types', met: ['answered'], says: garbage, open: (good) => rawPlace(saying(`200 OK\r\n${JSON_TYPE}`, WRONG_TYPES), good) },
  {
    name: 'wrong content type',
    met: ['answered'],
    says: garbage,
    open: (good) => rawPlace(saying('200 OK\r\ncontent-type: image/png', RIGHT), good),
  },
  { name: 'reset', met: ['reset'], says: /reset/, open: (good) => rawPlace((socket) => socket.resetAndDestroy(), good) },
  { name: 'refused', met: ['refused'], says: /refused/, open: closedPlace, whole: true },
  {
    name: 'DNS failure',
    met: ['dns'],
    says: /dns/,
    open: async () => ({ url: 'http://nowhere.invalid', [Symbol.asyncDispose]: async () => undefined }),
    whole: true,
  },
  {
    name: 'endless body',
    met: ['too-large'],
    says: /never ends/,
    open: (good) =>
      rawPlace((socket) => {
        socket.write(`HTTP/1.1 200 OK\r\n${JSON_TYPE}\r\n\r\n`);
        const more = (): void => {
          while (!socket.destroyed && socket.write(' '.repeat(16_384)));
          socket.once('drain', more);
        };
        more();
      }, good),
  },
  {
    name: 'slow drip',
    met: ['body-timeout'],
    endless: true,
    says: /did not respond \(timeout/,
    open: (good) =>
      rawPlace((socket) => {
        socket.write(`HTTP/1.1 200 OK\r\n${JSON_TYPE}\r\n\r\n`);
        const drip = setInterval(() => socket.write(' '), 50);
        socket.on('close', () => clearInterval(drip));
      }, good),
  },
  {
    name: 'invalid gzip',
    met: ['answered'],
    says: garbage,
    open: (good) => rawPlace(saying(`200 OK\r\n${JSON_TYPE}\r\ncontent-encoding: gzip`, Buffer.from([31, 139, 8, 0, 1, 2, 3])), good),
  },
  {
    name: 'gzip bomb',
    met: ['too-large'],
    says: /never ends/,
    open: (good) =>
      rawPlace(saying(`200 OK\r\n${JSON_TYPE}\r\ncontent-encoding: gzip`, gzipSync(Buffer.alloc(20 * 1024 * 1024, ' '))), good),
  },
  {
    name: 'redirect to another host',
    met: ['answered'],
    says: /302/,
    open: (good) => rawPlace(saying('302 Found\r\nlocation: http://elsewhere.invalid/'), good),
  },
  {
    name: 'redirect loop',
    met: ['answered'],
    says: /302/,
    open: (good) => rawPlace((socket, { path }) => saying(`302 Found\r\nlocation: ${path}`)(socket), good),
  },
  {
    name: '100-continue never finished',
    met: ['protocol'],
    says: /protocol/,
    open: (good) => rawPlace((socket) => socket.write('HTTP/1.1 100 Continue\r\n\r\n'), good),
  },
  {
    name: 'chunked truncated',
    met: ['answered'],
    says: garbage,
    open: (good) =>
      rawPlace((socket) => socket.end(`HTTP/1.1 200 OK\r\n${JSON_TYPE}\r\ntransfer-encoding: chunked\r\n\r\n400\r\n${RIGHT}`), good),
  },
  {
    name: 'huge header',
    met: ['protocol'],
    says: /protocol/,
    open: (good) => rawPlace(saying(`200 OK\r\n${JSON_TYPE}\r\nx-big: ${'a'.repeat(200_000)}`, '{}'), good),
  },
  { name: 'TLS with a wrong name', met: ['tls'], says: /tls/, open: () => tlsPlace('another.example.test', 1), whole: true },
  { name: 'expired certificate', met: ['tls'], says: /tls/, open: () => tlsPlace('127.0.0.1', 31), whole: true },
  {
    name: 'HTTP/2 only',
    met: ['tls', 'closed', 'reset', 'protocol', 'answered'],
    says: /tls|closed|reset|protocol|403/,
    open: http2Place,
    whole: true,
  },
  { name: 'closed after the request', met: ['closed'], says: /closed/, open: (good) => rawPlace((socket) => socket.end(), good) },
];
