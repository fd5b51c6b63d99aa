/**
 * Imitates one behaviour of ProxySQL, a proxy for MySQL. ProxySQL sends writes to one group of servers (a "hostgroup") and `SELECT` to
 * another. Some `SET` statements lock a connection to the writers, and a later `SELECT` on that connection then fails.
 */

import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { connect } from 'fake-aisbf/net';
import type { Endpoint } from './endpoint.js';

/** A MySQL packet begins with the length of its payload (3 bytes) and a sequence number (1 byte). */
const LENGTH_BYTES = 3;
const HEADER_BYTES = LENGTH_BYTES + 1;
/** The payload of a query begins with this byte. */
const COM_QUERY = 0x03;
/** The payload of an error begins with this byte. */
const ERROR_MARKER = 0xff;

/** The error numbers and messages come from https://proxysql.com/documentation/error-codes */
const LOCKED_TO_HOSTGROUP = 9006;
const LOCKED_MESSAGE = 'ProxySQL Error: connection is locked to hostgroup 10 but trying to reach hostgroup 20';
const NO_SERVER_ERROR_NUMBER = 9001;
const NO_SERVER_MESSAGE = 'Max connect timeout reached while reaching hostgroup 10 after 10000ms';

/**
 * Matches a `SET` of a single variable that ProxySQL tracks, such as `SET NAMES utf8mb4`. ProxySQL handles it without a server.
 * Any other `SET` locks the connection: https://github.com/sysown/proxysql/issues/3940
 */
const TRACKED_SET = /^SET (SESSION |@@session\.)?(NAMES|autocommit|sql_mode|time_zone|TRANSACTION)\b[^,]*$/i;

/** A `SELECT` that ProxySQL sends to the readers: any without `FOR UPDATE`. */
const READ_ONLY_SELECT = /^SELECT (?!.*FOR UPDATE$)/is;

function errorPacket(errorNumber: number, sqlState: string, message: string): Buffer {
  const errorNumberBytes = Buffer.alloc(2);
  errorNumberBytes.writeUInt16LE(errorNumber);
  const payload = Buffer.concat([Buffer.from([ERROR_MARKER]), errorNumberBytes, Buffer.from(`#${sqlState}${message}`)]);
  const lengthBytes = Buffer.alloc(LENGTH_BYTES);
  lengthBytes.writeUIntLE(payload.length, 0, LENGTH_BYTES);
  const sequenceNumber = 1;
  return Buffer.concat([lengthBytes, Buffer.from([sequenceNumber]), payload]);
}

function onPackets(socket: Socket, handle: (packet: Buffer) => void): void {
  let unparsed = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    unparsed = Buffer.concat([unparsed, chunk]);
    while (unparsed.length >= HEADER_BYTES) {
      const packetLength = HEADER_BYTES + unparsed.readUIntLE(0, LENGTH_BYTES);
      if (unparsed.length < packetLength) return;
      handle(unparsed.subarray(0, packetLength));
      unparsed = unparsed.subarray(packetLength);
    }
  });
}

/** Returns the SQL of a query packet, or '' for any other packet. A command always has the sequence number 0. */
function statementOf(packet: Buffer): string {
  const sequenceNumber = packet[LENGTH_BYTES];
  const isQuery = sequenceNumber === 0 && packet[HEADER_BYTES] === COM_QUERY;
  return isQuery ? packet.toString('utf8', HEADER_BYTES + 1).trim() : '';
}

/** Forwards one client's packets to the database, except for the statements that ProxySQL would answer with an error. */
function serve(client: Socket, database: Endpoint, hasServers: boolean): void {
  const server = connect({ ...database, noDelay: true });
  client.on('error', () => server.destroy()).on('close', () => server.destroy());
  server.on('error', () => client.destroy()).pipe(client);
  let isLocked = false;
  onPackets(client, (packet) => {
    const statement = statementOf(packet);
    const needsServer = statement !== '' && !TRACKED_SET.test(statement);
    const isUntrackedSet = /^SET /i.test(statement) && !TRACKED_SET.test(statement);
    if (isUntrackedSet) isLocked = true;
    if (needsServer && !hasServers) client.write(errorPacket(NO_SERVER_ERROR_NUMBER, 'HY000', NO_SERVER_MESSAGE));
    else if (isLocked && READ_ONLY_SELECT.test(statement)) client.write(errorPacket(LOCKED_TO_HOSTGROUP, 'Y0000', LOCKED_MESSAGE));
    else server.write(packet);
  });
}

/**
 * Starts the imitation. The real ProxySQL is not used, because neither Debian nor conda-forge packages it.
 * One MariaDB server acts as both hostgroups, and connections are not multiplexed.
 *
 * @param socketPath the Unix socket to listen on
 * @param hasServers if false, logins succeed but statements fail at once, as they do when no server is online
 */
export async function startFakeProxysql(socketPath: string, database: Endpoint, { hasServers = true } = {}): Promise<Disposable> {
  const clients = new Set<Socket>();
  const listener = createServer((client) => {
    clients.add(client.on('close', () => clients.delete(client)));
    serve(client, database, hasServers);
  });
  await once(listener.listen(socketPath).unref(), 'listening');
  return {
    [Symbol.dispose]() {
      listener.close();
      for (const client of clients) client.destroy();
    },
  };
}
