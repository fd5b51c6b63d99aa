import { READ_ONLY_MYSQL_ACCOUNT, WRITING_MYSQL_ACCOUNT } from '../../../packages/lab/src/generated-files/secrets.js';
import type { Lab, Proof } from '../../../packages/lab/src/model/lab.js';
import { FAULTY_NODE, type Lookalike } from '../lookalike.js';
import { allOf, listAsAdmin, queryMysql, responds, returns, takesAtLeast } from '../proofs.js';

const RESTORED_SCHEMA = 'aisbf_restored';

const nodeReadsMysql = (lab: Lab): Promise<Proof> => responds('a user on a node', listAsAdmin(lab, lab.node(FAULTY_NODE).url), /^200/);

export const DATABASE_LOOKALIKES: readonly Lookalike[] = [
  {
    name: 'firewall-keeps-this-machine-from-mysql',
    resembles: 'database-unreachable',
    cause: 'A firewall resets connections from this machine to MySQL. MySQL is up, and the nodes use it.',
    inject: async (injector) => (await injector.linkToStore('mysql')).reset(),
    prove: async (lab, env) => allOf(await returns('mysql.url', queryMysql(env['AISBF_MYSQL_URL']), /^error/), await nodeReadsMysql(lab)),
  },
  {
    name: 'nodes-cut-off-from-mysql',
    resembles: 'nodes-account-rejected',
    cause: "A firewall rejects the nodes' connections to MySQL. Their account is valid, and as always only from their own addresses.",
    async inject(injector, lab) {
      const { account } = lab.spec.environments.production;
      const [anywhere, nodesOnly] = [`'${account}'@'%'`, `'${account}'@'127.0.1.%'`];
      await injector.runSql(`RENAME USER ${anywhere} TO ${nodesOnly}`, `RENAME USER ${nodesOnly} TO ${anywhere}`);
      for (const { wires } of lab.nodes) {
        await wires.mysql.refuse();
        injector.onRevert(() => wires.mysql.revert());
      }
    },
    prove: async (lab, env) =>
      allOf(
        await responds('a user on a node', listAsAdmin(lab, lab.node(FAULTY_NODE).url), /^500/),
        await returns("the nodes' account from here", queryMysql(env['AISBF_MYSQL_NODES_URL']), /Access denied/),
      ),
  },
  {
    name: 'cluster-file-names-restored-copy',
    resembles: 'no-node-uses-the-database',
    cause: 'Since a restore test, mysql.url and mysql.writeUrl name the restored copy. All nodes share the production database.',
    async inject(injector, lab) {
      const { schema } = lab.spec.environments.production;
      const tables = await lab.mysql.root('SELECT table_name AS name FROM information_schema.tables WHERE table_schema = ?', [schema]);
      const copies = tables.map(({ name }) => {
        const [copy, original] = [`${RESTORED_SCHEMA}.${name}`, `${schema}.${name}`];
        return `CREATE TABLE ${copy} LIKE ${original}; INSERT INTO ${copy} SELECT * FROM ${original};`;
      });
      const grants = [
        `SELECT ON ${RESTORED_SCHEMA}.* TO ${READ_ONLY_MYSQL_ACCOUNT}`,
        `SELECT, INSERT, UPDATE, DELETE ON ${RESTORED_SCHEMA}.* TO ${WRITING_MYSQL_ACCOUNT}`,
      ];
      await injector.runSql(
        `CREATE DATABASE ${RESTORED_SCHEMA}; ${copies.join(' ')} ${grants.map((grant) => `GRANT ${grant};`).join(' ')}`,
        `REVOKE ALL ON ${RESTORED_SCHEMA}.* FROM ${READ_ONLY_MYSQL_ACCOUNT}, ${WRITING_MYSQL_ACCOUNT}; DROP DATABASE ${RESTORED_SCHEMA};`,
      );
      injector.editVariables((value, name) =>
        name === 'AISBF_MYSQL_NODES_URL' ? value : value.replace(`/${schema}`, `/${RESTORED_SCHEMA}`),
      );
    },
    prove: async (lab, env) =>
      allOf(await returns('mysql.url', queryMysql(env['AISBF_MYSQL_URL'], 'SELECT DATABASE()'), /restored/), await nodeReadsMysql(lab)),
  },
  {
    name: 'slow-tunnel-to-mysql',
    resembles: 'database-slow',
    cause: 'This machine reaches MySQL through a slow SSH tunnel. MySQL responds to the nodes at once.',
    inject: async (injector) => (await injector.linkToStore('mysql')).delay(400),
    prove: async (lab, env) =>
      allOf(await takesAtLeast(800, 'a login and a statement', () => queryMysql(env['AISBF_MYSQL_URL'])), await nodeReadsMysql(lab)),
  },
  {
    name: 'reader-account-used-up-its-quota',
    resembles: 'database-connection-limit',
    cause: "The account of mysql.url has used up its connections per hour. MySQL has free connections, and accepts the nodes'.",
    async inject(injector, lab) {
      const limit = (connections: number) =>
        `ALTER USER ${READ_ONLY_MYSQL_ACCOUNT} WITH MAX_CONNECTIONS_PER_HOUR ${connections}; FLUSH USER_RESOURCES;`;
      await injector.runSql(limit(1), limit(0));
      await queryMysql(lab.env['AISBF_MYSQL_URL']);
    },
    prove: async (lab, env) =>
      allOf(await returns('mysql.url', queryMysql(env['AISBF_MYSQL_URL']), /max_connections_per_hour/), await nodeReadsMysql(lab)),
  },
];
