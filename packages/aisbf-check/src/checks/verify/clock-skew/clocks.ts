/** A node's time comes from its HTTP Date header. */

import type { CheckContext } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { memoizePerObject } from '../../../model/once.js';
import type { HttpRequest, RedisRequest, SqlRequest } from '../../../model/probe-request.js';

/** A clock is read at most this often without a pause. A slow response gives only an imprecise time, and another reading can improve it. */
const MAX_IMMEDIATE_READINGS = 3;
/** A node that seems to be behind gets this many extra readings. Each waits until the node must have refreshed its Date header. */
const DELAYED_READINGS = 2;
/** Servers refresh their Date header once a second, so this pause includes a refresh. */
const DATE_REFRESH_MS = 1_250;
export const MAX_CLOCK_REQUESTS = MAX_IMMEDIATE_READINGS + DELAYED_READINGS;

export interface Clock {
  readonly kind: 'node' | 'redis' | 'mysql';
  readonly name: string;
}

/** Returns every clock of the cluster, in the order of the cluster file. */
export const clocksOf = memoizePerObject(({ cluster }: CheckContext): readonly Clock[] => [
  ...probedNodes(cluster).map(({ id }): Clock => ({ kind: 'node', name: id })),
  ...(cluster.redis === undefined ? [] : [{ kind: 'redis', name: 'redis' } as const]),
  ...(cluster.mysql === undefined ? [] : [{ kind: 'mysql', name: 'mysql' } as const]),
]);

/** The query uses UTC, because local times are ambiguous in the hour when daylight saving time ends. */
const NOW_SQL = "SELECT CAST(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000 AS CHAR) AS ms";
/** Earlier versions of this tool sent this query. The probe's key is still derived from it (the option `asks`), so that old run records match. */
const NOW_KEY_QUERY = { sql: 'SELECT CAST(ROUND(UNIX_TIMESTAMP(NOW(3)) * 1000) AS CHAR) AS ms', params: [] };

export type ClockRequest = HttpRequest | RedisRequest | SqlRequest;

/** Returns the probe for the nth reading of a clock, counted from 0. A node's first probe is a plain `GET /`, which other checks send anyway. */
export function clockRequest(ctx: CheckContext, { kind, name }: Clock, nth: number): ClockRequest {
  const keySuffix = nth === 0 ? {} : { nth };
  if (kind === 'redis') return redisRequest({ name: 'time' }, nth);
  if (kind === 'mysql') return sqlRequest({ title: 'of its clock', sql: NOW_SQL, asks: NOW_KEY_QUERY, ...keySuffix });
  return getRequest(ctx, { to: toNode(name), bearer: asNobody, path: ctx.contract.endpoints.root.path, ...keySuffix });
}

export const immediateClockRequests = (ctx: CheckContext, clock: Clock): readonly ClockRequest[] =>
  Array.from({ length: MAX_IMMEDIATE_READINGS - 1 }, (_, index) => clockRequest(ctx, clock, index + 1));

/** Redis and MySQL need no delayed readings, because they never report a stale time. */
export function delayedClockRequests(ctx: CheckContext, { kind, name }: Clock): readonly HttpRequest[] {
  if (kind !== 'node') return [];
  const delayedOptions = { to: toNode(name), bearer: asNobody, path: ctx.contract.endpoints.root.path, pauseMs: DATE_REFRESH_MS };
  return Array.from({ length: DELAYED_READINGS }, (_, nth) => getRequest(ctx, { ...delayedOptions, nth: `later-${nth}` }));
}
