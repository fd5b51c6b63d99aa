import { pick } from 'es-toolkit';
import { connectionsRequest, settingsRequest } from '../../checks/verify/database-state/requests.js';
import { casesOfCheck, dataStrings } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { inventoryRowsOf, rowsOf } from '../../judge/sql-rows.js';
import type { SqlRequest } from '../../model/probe-request.js';
import { MAX_DRIFT_SECONDS } from '../clock-drift.js';
import {
  compareFields,
  compareSets,
  compareSingleValue,
  differingEntries,
  MYSQL,
  namesAsValues,
  providerComponent,
  REDIS,
  settingComponent,
  singleSighting,
  type Topic,
  type Values,
} from '../topic.js';

const MYSQL_USER_SETTING = settingComponent('database.mysql_user');
const RESTARTED = { says: 'restarted, or another server has its address' };

export function variablesOf({ responses }: RunView, { key }: SqlRequest): Values {
  const rows = rowsOf(responses.get(key)) ?? [];
  return Object.fromEntries(rows.map((row) => [String(row['Variable_name']).toLowerCase(), String(row['Value'])]));
}

export function redisInfoOf({ record }: RunView): Values {
  const infos = record.observations.map(({ outcome }) => {
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'redis') return undefined;
    const infoSamples = outcome.answer.watch?.said;
    return infoSamples?.now;
  });
  return infos.findLast((info) => info !== undefined) ?? {};
}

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
      { component: REDIS, values: pick(redisInfoOf(view), REDIS_FIELDS) },
    ].filter(({ values }) => Object.keys(values).length > 0),
  compare: compareFields,
};

/** The stored `value` is its uptime in seconds. */
const mysqlServer: Topic = {
  id: 'mysql-server',
  read(view) {
    const request = connectionsRequest('first');
    const uptime = variablesOf(view, request)['uptime'];
    const readAt = view.responses.get(request.key)?.at;
    if (uptime === undefined || readAt === undefined) return [];
    const startedAtSeconds = Math.round(Date.parse(readAt) / 1000) - Number(uptime);
    return [{ component: MYSQL, values: { value: uptime, startedAt: String(startedAtSeconds) } }];
  },
  compare(was, now) {
    const increaseOf = (field: string): number => Number(now[field]) - Number(was[field]);
    const hasLowerUptime = increaseOf('value') < 0;
    // The uptime may already have passed its old value since the restart, so the start time is compared too.
    return hasLowerUptime || increaseOf('startedAt') > MAX_DRIFT_SECONDS ? [RESTARTED] : [];
  },
};

const redisServer: Topic = {
  id: 'redis-server',
  read: (view) => singleSighting(REDIS, redisInfoOf(view)['run_id']),
  compare: () => [RESTARTED],
};

/** The columns are stored for each table separately, because runs against different AISBF releases read different tables. */
const columns: Topic = {
  id: 'schema',
  read: ({ record }) =>
    record.observations.flatMap((probe) => {
      const rows = rowsOf(probe);
      if (probe.question.kind !== 'sql' || rows === undefined) return [];
      if (!probe.question.sql.includes('AS c FROM information_schema.columns')) return [];
      return probe.question.params.map((table) => ({
        component: MYSQL,
        name: String(table),
        values: namesAsValues(rows.filter(({ t }) => t === table).map(({ t, c }) => `${t}.${c}`)),
      }));
    }),
  compare: compareSets(() => 'column'),
};

const visibleSchemas: Topic = {
  id: 'visible-schemas',
  read: (view) =>
    casesOfCheck(view, 'shared-database').flatMap((result) =>
      singleSighting(MYSQL, dataStrings(result, 'schemas').toSorted().join(', ') || undefined),
    ),
  compare: compareSingleValue((now, was) => ({ says: `lets the nodes' account see ${now} (was ${was})`, touches: [MYSQL_USER_SETTING] })),
};

const nodesAccount: Topic = {
  id: 'nodes-account',
  read: ({ record }) =>
    record.observations.flatMap(({ question, outcome }) => {
      const wasSkipped = outcome.kind === 'withheld';
      if (question.kind !== 'sql' || question.account !== 'nodes' || wasSkipped) return [];
      if (outcome.kind === 'answered') return singleSighting(MYSQL, 'accepts');
      if (outcome.class === 'store-connection-limit') return singleSighting(MYSQL, 'has no connection left for');
      return outcome.class === 'store-rejected' ? singleSighting(MYSQL, 'rejects') : [];
    }),
  compare: compareSingleValue((now) => ({ says: `now ${now} the nodes' account`, touches: [MYSQL_USER_SETTING] })),
};

const disabledProviders: Topic = {
  id: 'disabled-providers',
  read(view) {
    // A provider that is disabled for all users has no `user_id`. If those rows were not read, each provider's `enabled` flag is used.
    const ids =
      inventoryRowsOf(view, 'disabled-providers')?.flatMap(({ user_id, provider_id }) => (user_id ? [] : String(provider_id))) ??
      inventoryRowsOf(view, 'providers')?.flatMap(({ name, enabled }) => (Number(enabled) === 1 ? [] : String(name)));
    return ids === undefined ? [] : [{ component: MYSQL, values: namesAsValues(ids) }];
  },
  compare: (was, now) =>
    differingEntries(was, now).map((entry) => ({
      component: providerComponent(entry.key),
      says: `is ${entry.now === undefined ? 'no longer' : 'now'} disabled in MySQL`,
    })),
};

export const storeTopics = [variables, mysqlServer, redisServer, columns, visibleSchemas, nodesAccount, disabledProviders];
