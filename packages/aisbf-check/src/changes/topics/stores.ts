/** Detects changes between runs in the settings, schema and uptime of MySQL and Redis. Each topic reads and compares one property. */

import { pick } from 'es-toolkit';
import { connectionsRequest, settingsRequest } from '../../checks/database-state/requests.js';
import { casesOf, texts } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { SqlRequest } from '../../model/probe-request.js';
import { MAX_DRIFT_SECONDS } from '../clock-drift.js';
import { inventoryOf, rowsOf } from '../sources.js';
import {
  compareFields,
  compareSets,
  compareSingleValue,
  differingEntries,
  MYSQL,
  provider,
  REDIS,
  setOf,
  setting,
  singleSighting,
  type Topic,
  type Values,
} from '../topic.js';

const ACCOUNT = setting('database.mysql_user');
const RESTARTED = { says: 'restarted, or another server has its address' };

export const variablesOf = ({ seen }: RunView, { key }: SqlRequest): Values =>
  Object.fromEntries((rowsOf(seen.get(key)) ?? []).map((row) => [String(row['Variable_name']).toLowerCase(), String(row['Value'])]));

/** Returns the fields of the last INFO response of Redis. */
export const infoOf = ({ record }: RunView): Values =>
  record.observations
    .map(({ outcome }) => (outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch?.said?.now : undefined))
    .findLast((info) => info !== undefined) ?? {};

/** Only settings and states are compared, because counters change all the time. */
const REDIS_FIELDS = [
  'redis_version',
  'role',
  'master_host',
  'maxmemory',
  'maxmemory_policy',
  'rdb_last_bgsave_status',
  'aof_last_write_status',
];

const variables: Topic = {
  id: 'variables',
  read: (view) =>
    [
      { component: MYSQL, values: variablesOf(view, settingsRequest) },
      { component: REDIS, values: pick(infoOf(view), REDIS_FIELDS) },
    ].filter(({ values }) => Object.keys(values).length > 0),
  compare: compareFields,
};

const mysqlServer: Topic = {
  id: 'mysql-server',
  read(view) {
    const request = connectionsRequest('first');
    const [value, at] = [variablesOf(view, request)['uptime'], view.seen.get(request.key)?.at];
    if (value === undefined || at === undefined) return [];
    return [{ component: MYSQL, values: { value, startedAt: String(Math.round(Date.parse(at) / 1000) - Number(value)) } }];
  },
  compare(was, now) {
    const rise = (field: string): number => Number(now[field]) - Number(was[field]);
    // A server that restarts every day may have a higher uptime than in the run before.
    return rise('value') < 0 || rise('startedAt') > MAX_DRIFT_SECONDS ? [RESTARTED] : [];
  },
};

const redisServer: Topic = {
  id: 'redis-server',
  read: (view) => singleSighting(REDIS, infoOf(view)['run_id']),
  compare: () => [RESTARTED],
};

/** Columns are compared per table, because the contract of another AISBF release reads other tables. */
const columns: Topic = {
  id: 'schema',
  read: ({ record }) =>
    record.observations.flatMap((probe) => {
      const [{ question }, rows] = [probe, rowsOf(probe)];
      if (question.kind !== 'sql' || rows === undefined || !question.sql.includes('AS c FROM information_schema.columns')) return [];
      return question.params.map((table) => ({
        component: MYSQL,
        name: String(table),
        values: setOf(rows.filter(({ t }) => t === table).map(({ t, c }) => `${t}.${c}`)),
      }));
    }),
  compare: compareSets(() => 'column'),
};

const visibleSchemas: Topic = {
  id: 'visible-schemas',
  read: (view) =>
    casesOf(view, 'shared-database').flatMap((result) =>
      singleSighting(MYSQL, texts(result, 'schemas').toSorted().join(', ') || undefined),
    ),
  compare: compareSingleValue((now, was) => ({ says: `shows the nodes' account ${now} (was ${was})`, touches: [ACCOUNT] })),
};

const nodesAccount: Topic = {
  id: 'nodes-account',
  read: ({ record }) =>
    record.observations.flatMap(({ question, outcome }) => {
      if (question.kind !== 'sql' || question.account !== 'nodes' || outcome.kind === 'withheld') return [];
      if (outcome.kind === 'answered') return singleSighting(MYSQL, 'accepts');
      if (outcome.class === 'store-connection-limit') return singleSighting(MYSQL, 'has no connection left for');
      return outcome.class === 'store-rejected' ? singleSighting(MYSQL, 'rejects') : [];
    }),
  compare: compareSingleValue((now) => ({ says: `now ${now} the nodes' account`, touches: [ACCOUNT] })),
};

const disabledProviders: Topic = {
  id: 'disabled-providers',
  read(view) {
    const ids =
      inventoryOf(view, 'disabled-providers')?.flatMap(({ user_id, provider_id }) => (user_id ? [] : String(provider_id))) ??
      inventoryOf(view, 'providers')?.flatMap(({ name, enabled }) => (Number(enabled) === 1 ? [] : String(name)));
    return ids === undefined ? [] : [{ component: MYSQL, values: setOf(ids) }];
  },
  compare: (was, now) =>
    differingEntries(was, now).map((entry) => ({
      component: provider(entry.key),
      says: `is ${entry.now === undefined ? 'no longer' : 'now'} disabled in MySQL`,
    })),
};

export const storeTopics = [variables, mysqlServer, redisServer, columns, visibleSchemas, nodesAccount, disabledProviders];
