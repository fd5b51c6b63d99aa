import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { Endpoint } from './endpoint.js';

const HEADER_BYTES = 4;
const COM_QUERY = 0x03;

/** The error numbers and messages come from https://proxysql.com/documentation/error-codes */
export const LOCKED_TO_HOSTGROUP = 9006;
const LOCKED_MESSAGE = 'ProxySQL Error: connection is locked to hostgroup 10 but trying to reach hostgroup 20';
const CONNECT_TIMEOUT = 9001;
const NO_SERVER_MESSAGE = 'Max connect timeout reached while reaching hostgroup 10 after 10000ms';

/** The variables that ProxySQL tracks. Any other `SET` locks the connection to the writers: see https://github.com/sysown/proxysql/issues/3940. */
const TRACKED_SET = /^SET (SESSION |@@session\.)?(NAMES|autocommit|sql_mode|time_zone|TRANSACTION)\b[^,]*$/i;

function errorPacket(number: number, state: string, message: string): Buffer {
  const packet = Buffer.concat([Buffer.from([0, 0, 0, 1, 0xff, 0, 0]), Buffer.from(`#${state}${message}`)]);
  packet.writeUIntLE(packet.length - HEADER_BYTES, 0, 3);
  packet.writeUInt16LE(number, HEADER_BYTES + 1);
  return packet;
}

function onPackets(socket: Socket, handle: (packet: Buffer) => void): void {
  let unparsed = Buffer.alloc(0);
  socket.on('data', (chunk) => {
    unparsed = Buffer.concat([unparsed, chunk]);
    while (unparsed.length >= HEADER_BYTES && unparsed.length >= HEADER_BYTES + unparsed.readUIntLE(0, 3)) {
      const end = HEADER_BYTES + unparsed.readUIntLE(0, 3);
      handle(unparsed.subarray(0, end));
      unparsed = unparsed.subarray(end);
    }
  });
}

/** Returns the SQL of a query packet, or '' for any other packet. A command always has the sequence number 0. */
const statementOf = (packet: Buffer): string =>
  packet[3] === 0 && packet[HEADER_BYTES] === COM_QUERY ? packet.toString('utf8', HEADER_BYTES + 1).trim() : '';

function serve(client: Socket, database: Endpoint, hasServers: boolean): void {
  const server = connect({ ...database, noDelay: true });
  client.on('error', () => server.destroy()).on('close', () => server.destroy());
  server.on('error', () => client.destroy()).pipe(client);
  let isLocked = false;
  onPackets(client, (packet) => {
    const statement = statementOf(packet);
    isLocked ||= /^SET /i.test(statement) && !TRACKED_SET.test(statement);
    if (!hasServers && statement !== '' && !TRACKED_SET.test(statement))
      client.write(errorPacket(CONNECT_TIMEOUT, 'HY000', NO_SERVER_MESSAGE));
    else if (isLocked && /^SELECT (?!.*FOR UPDATE$)/is.test(statement))
      client.write(errorPacket(LOCKED_TO_HOSTGROUP, 'Y0000', LOCKED_MESSAGE));
    else server.write(packet);
  });
}

/**
 * Starts an imitation of ProxySQL, which neither Debian nor conda-forge packages. It imitates only how connections get locked when a rule
 * sends `SELECT` to the readers. One MariaDB server acts as both hostgroups, and connections are not multiplexed.
 *
 * @param socket the path to listen on
 * @param hasServers if false, logins succeed but statements fail at once, as they do when no server is online
 */
export async function startProxysqlStandIn(socket: string, database: Endpoint, { hasServers = true } = {}): Promise<Disposable> {
  const clients = new Set<Socket>();
  const listener = createServer((client) => {
    clients.add(client.on('close', () => clients.delete(client)));
    serve(client, database, hasServers);
  });
  await once(listener.listen(socket).unref(), 'listening');
  return {
    [Symbol.dispose]() {
      listener.close();
      for (const client of clients) client.destroy();
    },
  };
}
