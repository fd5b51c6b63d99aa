import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { certificateFor } from '../../support/certificates.js';
import { CLOSED_URL } from '../../support/closed-url.js';

/** A server that misbehaves until it is disposed. */
export interface BadPlace extends AsyncDisposable {
  readonly url: string;
  /** The certificate that a client must trust. */
  readonly ca?: string;
}

/** Reads a client's request up to the end of its headers. */
export interface Request {
  readonly method: string;
  readonly path: string;
}

const portOf = (address: AddressInfo | string | null): number => {
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return address.port;
};

async function listening(server: Server, scheme: string, sockets: ReadonlySet<Socket>): Promise<BadPlace> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `${scheme}://127.0.0.1:${portOf(server.address())}`,
    async [Symbol.asyncDispose]() {
      const closed = once(server, 'close');
      // A connection that was being established is still accepted, and would keep the server open.
      server.on('connection', (socket: Socket) => socket.destroy());
      server.close();
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

function keeping(server: Server): ReadonlySet<Socket> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  });
  return sockets;
}

/** Forwards a request to a healthy node, on a connection that closes afterwards. */
function handOn(socket: Socket, head: Buffer, good: string): void {
  const { hostname, port } = new URL(good);
  const onward = connect(Number(port), hostname, () => {
    const text = head.toString('latin1').replace(/\r\nconnection: [^\r]*/i, '');
    onward.write(text.replace('\r\n', '\r\nconnection: close\r\n'), 'latin1');
    onward.pipe(socket);
  });
  onward.on('error', () => socket.destroy());
  socket.on('close', () => onward.destroy());
}

/** Responds on the raw socket. With `good`, only chats get that response, and other requests go to that healthy node. */
export async function rawPlace(answer: (socket: Socket, request: Request) => void, good?: string): Promise<BadPlace> {
  const server = createServer((socket) => {
    // The tests look only at how the client reacts.
    socket.on('error', () => socket.destroy());
    socket.once('data', (head: Buffer) => {
      const [method = '', path = ''] = head.toString('latin1').split(' ', 2);
      if (good !== undefined && method !== 'POST') handOn(socket, head, good);
      else answer(socket, { method, path });
    });
  });
  return listening(server, 'http', keeping(server));
}

/** Sends fixed bytes and closes the connection. */
export const saying =
  (head: string, body: string | Buffer = '') =>
  (socket: Socket) => {
    socket.write(`HTTP/1.1 ${head}\r\nconnection: close\r\n\r\n`);
    socket.end(body);
  };

/** Starts a healthy node behind a certificate for that name, which was issued so many days ago and is valid for 30. */
export async function tlsPlace(name: string, ageDays: number): Promise<BadPlace> {
  const pems = certificateFor(name, ageDays);
  const server = createHttpsServer(pems, (_request, response) =>
    response.setHeader('content-type', 'application/json').end('{"status":"ok"}'),
  );
  const place = await listening(server, 'https', keeping(server));
  return { ...place, ca: pems.cert };
}

/** A node that speaks HTTP/2 and nothing else. */
export async function http2Place(): Promise<BadPlace> {
  const pems = certificateFor('127.0.0.1', 1);
  const server = createSecureServer({ ...pems, allowHTTP1: false }, (_request, response) => response.end('{"status":"ok"}'));
  const sockets = keeping(server);
  server.on('unknownProtocol', (socket: Socket) => socket.destroy());
  const place = await listening(server, 'https', sockets);
  return { ...place, ca: pems.cert };
}

/** Returns an address on which nothing listens. */
export const closedPlace = async (): Promise<BadPlace> => ({ url: CLOSED_URL, [Symbol.asyncDispose]: async () => undefined });
