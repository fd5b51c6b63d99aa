import { groupBy, orderBy, uniq } from 'es-toolkit';
import stringify from 'fast-json-stable-stringify';
import { settingsRequest } from '../../checks/verify/database-state/requests.js';
import { columnsRequest } from '../../checks/verify/migration-level/columns.js';
import { prefixesOf } from '../../checks/verify/prefix-isolation/declared.js';
import { missingNodeIds } from '../../cluster-file/dns-names.js';
import { globalIdentities, probedNodes } from '../../engine/nodes.js';
import type { RunView } from '../../judge/run-view.js';
import { rowsOf } from '../../judge/sql-rows.js';
import {
  COMPARED_TOPICS,
  type ComparedTopic,
  type ConfigurationSnapshot,
  type DatabaseIdentity,
  type RedisUse,
  type TopicReading,
} from '../../model/configuration-snapshot.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { withoutSecretDigests } from '../state.js';
import { redisInfoOf, variablesOf } from '../topics/stores.js';
import { NAME_READERS, type RawReading, sightingsOf, TOPIC_READERS } from './read-topics.js';

/** Merges the equal items that several sources reported, so that a snapshot does not grow with the cluster. */
function mergeEqualItems({ sources, sightings }: RawReading): TopicReading {
  const groups = groupBy(sightings.map(withoutSecretDigests), ({ name = '', values }) => stringify([name, values]));
  const items = Object.values(groups).map((group) => ({
    name: group[0]?.name ?? '',
    values: group[0]?.values ?? {},
    sources: uniq(group.map(({ component: { level } }) => level)).toSorted(),
  }));
  return { sources: uniq(sources).toSorted(), items: orderBy(items, ['name'], ['asc']) };
}

function readingsOf(view: RunView, readers: typeof NAME_READERS): Partial<Record<ComparedTopic, TopicReading>> {
  return Object.fromEntries(
    COMPARED_TOPICS.flatMap((topic) => {
      const reading = readers[topic]?.(view);
      return reading === undefined || reading.sources.length === 0 ? [] : [[topic, mergeEqualItems(reading)]];
    }),
  );
}

function databaseOf(view: RunView): DatabaseIdentity | undefined {
  const { hostname, port, server_uuid, server_uid } = variablesOf(view, settingsRequest);
  const [firstColumn] = rowsOf(view.responses.get(columnsRequest(view.ctx).key)) ?? [];
  // The query for the columns selects the name of the database as `s`.
  const schema = firstColumn?.['s'];
  if (hostname === undefined || port === undefined || typeof schema !== 'string') return undefined;
  // MariaDB calls the variable `server_uid`.
  const uuid = server_uuid ?? server_uid;
  const startedAt = sightingsOf(view, 'mysql-server')[0]?.values['startedAt'];
  return {
    schema,
    host: `${hostname}:${port}`,
    ...omitUndefined({ uuid }),
    ...(startedAt === undefined ? {} : { startedAt: Number(startedAt) }),
  };
}

function redisOf(view: RunView): RedisUse | undefined {
  const { redis } = view.ctx.cluster;
  if (redis === undefined) return undefined;
  const { run_id: runId, db } = redisInfoOf(view);
  return {
    prefixes: redis.responseCache === false ? [redis.cachePrefix] : prefixesOf(redis),
    ...(runId === undefined || db === undefined ? {} : { server: { runId, db } }),
  };
}

export function configurationSnapshotOf(view: RunView): ConfigurationSnapshot {
  const { cluster } = view.ctx;
  const [database, redis] = [databaseOf(view), redisOf(view)];
  const declares: ('global' | 'mysql')[] = [];
  if (globalIdentities(cluster).length > 0) declares.push('global');
  if (cluster.mysql) declares.push('mysql');
  return {
    cluster: cluster.name,
    environment: cluster.environment,
    at: view.record.started.at,
    nodes: [...probedNodes(cluster).map(({ id }) => id), ...missingNodeIds(cluster)],
    declares,
    topics: readingsOf(view, TOPIC_READERS),
    names: readingsOf(view, NAME_READERS),
    ...omitUndefined({ database, redis }),
  };
}
