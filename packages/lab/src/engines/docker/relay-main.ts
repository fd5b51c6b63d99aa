// This script is copied into the relay's container by itself, so it imports only modules of Node.js.
import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, createServer as createTcpServer, type Socket } from 'node:net';
import process from 'node:process';

const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true };
const { RELAY_PORT, RELAY_TOKEN } = process.env;

/** Connections from containers that the lab has yet to take over. */
const waiting = new Map<string, Socket>();

const isFromLab = ({ headers }: IncomingMessage): boolean => headers.authorization === `Bearer ${RELAY_TOKEN}`;

/** Listens on a port until the response closes, and writes one line with an id for each connection. */
function listenForLab(port: number, response: ServerResponse): void {
  const server = createTcpServer(SOCKET_OPTIONS, (socket) => {
    const id = randomUUID();
    waiting.set(id, socket);
    socket.on('error', () => socket.destroy()).on('close', () => waiting.delete(id));
    response.write(`${id}\n`);
  });
  server.on('error', (error) => response.destroy(error)).listen(port, '0.0.0.0', () => response.flushHeaders());
  response.on('close', () => server.close());
}

/** The target is the id of a waiting connection, or the `HOST:PORT` of a container. */
function tunnel(target: string, lab: Socket): void {
  const [host = '', port] = target.split(':');
  const container = port === undefined ? waiting.get(target) : connect({ host, port: Number(port), ...SOCKET_OPTIONS });
  if (container === undefined) return void lab.destroy();
  container.on('error', () => lab.destroy());
  lab.on('error', () => container.destroy());
  const join = (): void => {
    lab.write('HTTP/1.1 200 OK\r\n\r\n');
    lab.pipe(container).pipe(lab);
  };
  if (container.connecting) container.once('connect', join);
  else join();
}

createServer((request, response) => {
  if (isFromLab(request)) listenForLab(Number(request.url?.slice(1)), response);
  else response.writeHead(401).end();
})
  .on('connect', (request) => (isFromLab(request) ? tunnel(request.url ?? '', request.socket) : request.socket.destroy()))
  .listen(Number(RELAY_PORT), '0.0.0.0');
