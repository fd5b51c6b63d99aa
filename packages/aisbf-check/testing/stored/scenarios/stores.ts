import type { ErrorClass, Outcome, Row } from '../../../src/model/observation.js';
import type { SqlRequest } from '../../../src/model/probe-request.js';
import { type Edit, http, instead, sql, taking, type Where } from '../edits.js';
import { neighbourRows, neighbourServesPage } from './neighbour-log.js';
import { both, lost, responding, servedFromCache, toCluster, toNodes } from './parts.js';
import { edited, type Scenario } from './scenario.js';

const asAccount =
  (account: SqlRequest['account']): Where =>
  (request) =>
    request.kind === 'sql' && request.account === account;
const toRedis: Where = ({ kind }) => kind === 'redis';
const rows = (...values: readonly Row[]): Outcome => ({ kind: 'answered', answer: { kind: 'sql', rows: values } });

const schemas = both(asAccount('nodes'), sql(/table_schema/));
const twoSchemas = instead(schemas, rows({ s: 'aisbf_prod' }, { s: 'aisbf_staging' }));
const mayNotInsert = instead(
  both(asAccount('nodes'), sql(/^INSERT/)),
  lost('store-denied', { setting: 'mysql.nodesAccount', message: "INSERT command denied to user 'aisbf'" }),
);
const DATABASE = ['node-health', 'identities', 'shared-database', 'database-state', 'migration-level', 'revocation'];

/** Fails the probes that write a test row to MySQL and then look for it on the nodes. */
const writesFail = (outcome: Outcome): Edit => instead(({ kind }) => kind === 'bracket' || kind === 'convergence', outcome);

const mysql: readonly Scenario[] = [
  edited('staging uses our database', 'database-shared-with-environment: environment staging', {
    checks: DATABASE,
    edits: [neighbourServesPage, neighbourRows(1)],
  }),
  edited('no node reaches the database', 'no-node-reaches-database: store mysql', {
    record: 'nodes-account-rejected',
    checks: [...DATABASE, 'route-matrix'],
    cluster: ({ mysql }) => (mysql === undefined ? {} : { mysql: { url: mysql.url, ...(mysql.writeUrl && { writeUrl: mysql.writeUrl }) } }),
  }),
  edited("the nodes' account may not write", 'nodes-account-rejected: setting database.mysql_user', {
    record: 'mysql-read-only',
    checks: ['node-health', 'shared-database', 'database-state'],
    cluster: () => ({ allow: ['spends'] }),
    edits: [mayNotInsert, instead(sql(/GLOBAL VARIABLES/), rows({ Variable_name: 'read_only', Value: 'OFF' }))],
  }),
  edited('mysql.nodesAccount may do less than the nodes', 'store-permission-denied: setting mysql.nodesAccount', {
    checks: DATABASE,
    edits: [mayNotInsert],
  }),
  edited("the nodes' account is rejected, and all nodes have restarted since", 'nodes-account-rejected: setting database.mysql_user', {
    record: 'all-nodes-fell-back',
    checks: DATABASE,
    edits: [instead(asAccount('nodes'), lost('store-rejected', { setting: 'mysql.nodesAccount', message: 'Access denied' }))],
  }),
  edited("the nodes' account sees a second schema, and one node has restarted", 'schema-visible-twice: setting database.mysql_user', {
    record: 'node-on-sqlite@aisbf-2',
    checks: DATABASE,
    edits: [twoSchemas],
  }),
  edited("the nodes' account sees a second schema, and no node has restarted", 'schema-visible-twice: setting database.mysql_user', {
    checks: DATABASE,
    edits: [twoSchemas],
  }),
  edited('all nodes stop responding with MySQL', 'database-unreachable: store mysql', {
    checks: [...DATABASE, 'node-models', 'route-matrix'],
    edits: [
      instead(both(toCluster, http({ chat: true })), lost('headers-timeout')),
      instead(
        both(toCluster, (_, { round }) => round > 2),
        lost('headers-timeout'),
      ),
      instead(sql(), lost('store-timeout', { setting: 'mysql.url', message: 'connect ETIMEDOUT' })),
    ],
  }),
  ...(
    [
      ['MySQL rejects our password', 'store-rejected', 'store-credentials-rejected'],
      ['MySQL requires TLS of us', 'store-tls', 'store-tls-mismatch'],
    ] as const
  ).map(([title, errorClass, id]) =>
    edited(title, `${id}: setting mysql.url`, {
      checks: DATABASE,
      edits: [instead(asAccount('read'), lost(errorClass, { setting: 'mysql.url' }))],
    }),
  ),
  edited('MySQL denies our writing account', 'store-permission-denied: setting mysql.writeUrl', {
    checks: DATABASE,
    edits: [writesFail(lost('store-denied', { setting: 'mysql.writeUrl' }))],
  }),
  edited('MySQL says that it is read-only, no usage arrives, and nothing may be written', 'database-read-only: store mysql', {
    record: 'mysql-read-only',
    checks: ['node-health', 'shared-database', 'database-state'],
    cluster: ({ mysql }) => ({ allow: ['spends'], ...(mysql && { mysql: { url: mysql.url } }) }),
    attribution: 'aliased',
  }),
  edited('the declared database is a replica: usage arrives, and nobody may write', 'database-read-only: setting mysql.writeUrl', {
    record: 'mysql-read-only',
    checks: ['node-health', 'shared-database', 'database-state'],
    cluster: ({ mysql }) => (mysql?.writeUrl === undefined ? {} : { mysql: { url: mysql.url, writeUrl: mysql.writeUrl } }),
    edits: [
      responding((response) => {
        if (response.kind !== 'bracket') return undefined;
        const [before] = response.before;
        if (before?.kind !== 'answered' || before.answer.kind !== 'sql') return undefined;
        const outcome = rows({ n: Number(before.answer.rows[0]?.['n']) + 1 });
        return { ...response, after: response.after.map((read) => ({ ...read, outcome, satisfied: true })) };
      }),
    ],
  }),
];

const CACHE = ['node-health', 'shared-cache', 'prefix-isolation'];

/** Fails every Redis command with this error, including those that look for the cache entry of a chat. */
const redisFails = (errorClass: ErrorClass, message: string): readonly Edit[] => {
  const outcome = lost(errorClass, { setting: 'redis.url', message });
  return [
    instead(toRedis, outcome),
    responding((response) =>
      response.kind === 'bracket'
        ? { ...response, after: response.after.map((read) => ({ ...read, outcome, satisfied: false })) }
        : undefined,
    ),
  ];
};

const redis: readonly Scenario[] = [
  edited('our database number is out of range', 'store-database-unknown: setting redis.url', {
    checks: CACHE,
    edits: redisFails('store-unknown-database', 'ERR DB index is out of range'),
  }),
  edited('Redis loads its data', 'cache-unreachable: store redis', { checks: CACHE, edits: redisFails('store-unready', 'LOADING') }),
  edited('Redis is down, and nodes wait for it with everything', 'cache-unreachable: store redis', {
    checks: [...CACHE, 'node-models', 'latency'],
    edits: [
      ...redisFails('store-refused', 'connect ECONNREFUSED'),
      taking(http({ chat: true }), 9000),
      instead(both(toNodes, http({ path: /\/models$|^\/health$/ })), lost('headers-timeout')),
    ],
  }),
  edited('Redis stalls, and chats through every node are late', 'cache-responds-late: store redis', {
    record: 'redis-stalls',
    checks: ['redis-health', 'route-matrix', 'latency'],
    edits: [taking(http({ chat: true }), 9000)],
  }),
  edited('every node writes under another prefix', 'response-prefix-differs-from-file: setting response_cache.redis_key_prefix', {
    record: 'default-response-prefix',
    checks: ['node-health', 'shared-cache'],
    edits: [
      responding((response) =>
        response.kind === 'redis' && response.keys
          ? { ...response, keys: response.keys.map((key) => key.replace('aisbf:response:', 'blue:response:')) }
          : undefined,
      ),
    ],
  }),
  edited('the default response prefix beside a neighbour', 'response-prefix-may-be-shared: setting response_cache.redis_key_prefix', {
    checks: ['node-health', 'prefix-isolation'],
    cluster: ({ redis }) => ({
      ...(redis && { redis: { ...redis, responsePrefix: 'aisbf:response:' } }),
      neighbours: [{ name: 'blue', cachePrefix: 'blue:' }],
    }),
    edits: [instead(toRedis, { kind: 'answered', answer: { kind: 'redis', counts: {}, keys: [] } })],
  }),
  edited('entries of one node live too long', 'node-cache-ttl-differs: node aisbf-3', {
    checks: CACHE,
    edits: [
      servedFromCache(),
      responding((response, { question }) => {
        if (response.kind !== 'bracket' || question.factors.node !== 'aisbf-3') return undefined;
        const outcome: Outcome = { kind: 'answered', answer: { kind: 'redis', ttl: 86_400 } };
        return { ...response, after: response.after.map((read) => ({ ...read, outcome })) };
      }),
    ],
  }),
  edited('prefixes overlap by declaration', 'prefixes-overlap: environment blue', {
    checks: CACHE,
    cluster: ({ neighbours }) => ({ neighbours: [...neighbours, { name: 'blue', cachePrefix: 'aisbf:prod:blue:' }] }),
  }),
];

/** Diagnosis tests for faults of MySQL and Redis. Each has a title, the expected finding, and the edits to a stored run that simulate the fault. */
export const ofStores: readonly Scenario[] = [...mysql, ...redis];
