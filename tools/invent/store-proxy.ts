import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { canBind, LOOPBACK, portOf } from 'fake-aisbf/net';
import type { Endpoint } from '../../packages/lab/src/components/net/endpoint.js';
import type { Which } from './failure.js';
import type { Gate } from './gate.js';

/** The minimum of the MySQL or Redis protocol that is needed to fail one request. */
interface Dialect {
  /** Classifies a packet as a read or a write. Returns undefined for other packets, such as a login or a disconnect. */
  kindsOf(sent: Buffer): readonly Which[] | undefined;
  refuse(sent: Buffer, client: Socket, server: Socket): void;
}

const kindsBy = (text: string, reads: RegExp, writes: RegExp): readonly Which[] =>
  writes.test(text) ? ['writes'] : reads.test(text) ? ['reads'] : [];

const [COM_QUERY, COM_STMT_PREPARE] = [0x03, 0x16];
/** ER_UNKNOWN_ERROR, 1105. */
const MYSQL_ERROR = Buffer.from('\xff\x51\x04#HY000Unknown error', 'latin1');

const mysql: Dialect = {
  kindsOf: (sent) =>
    sent[3] === 0 && (sent[4] === COM_QUERY || sent[4] === COM_STMT_PREPARE)
      ? kindsBy(sent.toString('latin1', 5, 40), /^\W*SELECT/i, /^\W*(INSERT|UPDATE|DELETE|REPLACE)/i)
      : undefined,
  refuse: (_sent, client) => void client.write(Buffer.concat([Buffer.from([MYSQL_ERROR.length, 0, 0, 1]), MYSQL_ERROR])),
};

const REDIS_COMMAND = /^\*\d+\r\n\$/gm;
/** Redis itself produces the error, so that the replies of a pipeline stay in order. */
const REDIS_ERROR = `EVAL "return redis.error_reply('ERR backend failure')" 0\r\n`;

const redis: Dialect = {
  kindsOf: (sent) => kindsBy(sent.toString('latin1'), /^(M?GET|P?TTL|SCAN|EXISTS)\r/im, /^(SET|SETEX|DEL|UNLINK)\r/im),
  refuse: (sent, _client, server) => void server.write(REDIS_ERROR.repeat(sent.toString('latin1').match(REDIS_COMMAND)?.length ?? 0)),
};

function relay(client: Socket, server: Socket, dialect: Dialect, gate: Gate): void {
  let queue: Promise<unknown> = sleep(gate.connect());
  const inOrder = (delayMs: number, step: () => void): void => {
    queue = Promise.all([queue, delayMs > 0 && sleep(delayMs)]).then(step);
  };
  server.pipe(client);
  server.on('error', () => client.destroy());
  client.on('error', () => undefined).on('close', () => inOrder(0, () => server.end().resume()));
  client.on('data', (sent: Buffer) => {
    const kinds = dialect.kindsOf(sent);
    const decision = kinds === undefined ? 0 : gate.admit(kinds, { connection: client, othersUnderWay: 0, bytes: sent.length });
    if (decision !== 'fail') inOrder(decision, () => server.write(sent));
    else if (gate.failure.effect === 'reset') client.resetAndDestroy();
    else if (gate.failure.effect === 'error') inOrder(0, () => dialect.refuse(sent, client, server));
  });
}

/** Starts a fault-injecting proxy for MySQL or Redis on loopback. The gate decides whether each request is forwarded, delayed or failed. */
export async function startStoreProxy(store: 'mysql' | 'redis', to: Endpoint, gate: Gate): Promise<{ port: number; close(): void }> {
  const clients = new Set<Socket>();
  // The proxy keeps the client's source address, because MySQL and Redis identify the nodes by it.
  const keepsAddress = await canBind('127.0.1.1');
  const listener = createServer({ noDelay: true }, (client) => {
    clients.add(client.on('close', () => clients.delete(client)));
    const localAddress = (keepsAddress ? client.remoteAddress : undefined) ?? LOOPBACK;
    relay(client, connect({ ...to, noDelay: true, localAddress }), { mysql, redis }[store], gate);
  });
  await once(listener.listen(0, LOOPBACK), 'listening');
  return {
    port: portOf(listener.address()),
    close() {
      listener.close();
      for (const client of clients) client.destroy();
    },
  };
}
