import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { withoutMsw } from 'fake-aisbf/net';
import { createConnection } from 'mysql2/promise';
import { startFakeProxysql } from '../../components/net/fake-proxysql.js';
import { editClusterFile } from '../changes.js';
import type { Variation } from '../variation.js';

/**
 * After a `SET` that ProxySQL does not track, ProxySQL locks the connection to its current group of servers. Queries that are routed to
 * another group then fail. The lab imitates only this behaviour, with a fake on a Unix socket.
 */
export const proxysql: Variation = {
  id: 'proxysql-read-write-split',
  title: 'the accounts of the cluster file reach the database through a fake ProxySQL, with a rule that sends `SELECT` to readers',
  source: 'https://proxysql.com/documentation/error-codes',
  async apply(context) {
    const labFolder = context.lab.internals.watchdog.dir;
    const socket = join(labFolder, 'proxysql.sock');
    const proxy = await startFakeProxysql(socket, context.lab.mysql.endpoint);
    context.onRevert(() => proxy[Symbol.dispose]());
    editClusterFile(context, (document) => ({
      ...document,
      mysql: mapValues(document.mysql, (url) => `${url}?socketPath=${encodeURIComponent(socket)}`),
    }));
  },
  proof: {
    async run({ lab }) {
      const { url } = lab.internals.cluster.current().mysql;
      const urlWithVariablesExpanded = url.replace(/\$\{(\w+)\}/, (_, name: string) => lab.env[name] ?? '');
      const connection = await withoutMsw(() => createConnection(urlWithVariablesExpanded));
      try {
        await connection.query('SET @untracked = 1');
        const outcome = await connection.query('SELECT 1').then(
          () => 'it succeeds',
          (error: unknown) => String(error),
        );
        return { inForce: outcome.includes('locked to hostgroup'), seen: outcome };
      } finally {
        connection.destroy();
      }
    },
  },
};
