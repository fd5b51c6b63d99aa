import type { Attributes } from '@opentelemetry/api';
import {
  ATTR_DB_OPERATION_NAME,
  ATTR_DB_QUERY_SUMMARY,
  ATTR_DB_QUERY_TEXT,
  ATTR_DB_SYSTEM_NAME,
  ATTR_HTTP_REQUEST_METHOD,
  ATTR_HTTP_REQUEST_RESEND_COUNT,
  ATTR_HTTP_RESPONSE_STATUS_CODE,
  ATTR_SERVER_ADDRESS,
  ATTR_SERVER_PORT,
  ATTR_URL_FULL,
  DB_SYSTEM_NAME_VALUE_MYSQL,
} from '@opentelemetry/semantic-conventions';
import {
  ATTR_PEER_SERVICE,
  ATTR_TLS_PROTOCOL_VERSION,
  ATTR_URL_TEMPLATE,
  DB_SYSTEM_NAME_VALUE_REDIS,
} from '@opentelemetry/semantic-conventions/incubating';
import type { Cluster } from '../../cluster-file/cluster.js';
import { placeOf } from '../../cluster-file/place.js';
import type { Observation } from '../../model/observation.js';
import type { Destination, HttpRequest, ProbeRequest, SqlRequest } from '../../model/probe-request.js';

/** A name with few values, as backends group spans by it, and the standard attributes of the request. */
export interface Described {
  readonly name: string;
  readonly attributes: Attributes;
}

/** Without a query, which a check of one's own may have written a token into, without the user whom the path is of, and without names made up for the run. */
const templateOf = (path: string): string =>
  path
    .replace(/[?#].*$/s, '')
    .replace(/^\/api\/u\/[^/]+/, '/api/u/{username}')
    .replace(/\/aisbf-check-[0-9a-f]+/g, '/{name}');

/** Where a request went. `peer.service` is what Jaeger and Tempo draw an arrow to. */
function serverOf(to: Destination, cluster: Cluster): Attributes {
  const url = placeOf(to, cluster)?.url;
  const service = { [ATTR_PEER_SERVICE]: to.kind === 'balancer' ? 'balancer' : to.kind === 'node' ? to.id : to.name };
  if (url === undefined || !URL.canParse(url)) return service;
  const { hostname, port, protocol } = new URL(url);
  return { ...service, [ATTR_SERVER_ADDRESS]: hostname, [ATTR_SERVER_PORT]: Number(port) || (protocol === 'https:' ? 443 : 80) };
}

/** The address without credentials, for a path that is a template. */
function addressOf(to: Destination, template: string, cluster: Cluster): string | undefined {
  const url = placeOf(to, cluster)?.url;
  if (url === undefined || !URL.canParse(url)) return undefined;
  const { origin, pathname } = new URL(url);
  return `${origin}${pathname.replace(/\/$/, '')}${template}`;
}

function ofHttp(request: HttpRequest, { outcome, attempt }: Observation, cluster: Cluster): Described {
  const response = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;
  const general = templateOf(request.path);
  // A spec's {{unique}} differs in every test, and backends group spans by their names.
  const template = request.step === undefined ? general : general.replace(/\b[0-9a-f]{12}\b/g, '{unique}');
  return {
    name: `${request.method} ${template}`,
    attributes: {
      [ATTR_HTTP_REQUEST_METHOD]: request.method,
      [ATTR_URL_FULL]: addressOf(request.to, template, cluster),
      [ATTR_URL_TEMPLATE]: template,
      ...serverOf(request.to, cluster),
      [ATTR_HTTP_RESPONSE_STATUS_CODE]: response?.status,
      [ATTR_HTTP_REQUEST_RESEND_COUNT]: attempt > 1 ? attempt - 1 : undefined,
    },
  };
}

/** Values come as parameters; what a check of one's own wrote between quotes is left out too. */
const withoutValues = (sql: string): string => sql.replace(/'(?:[^'\\]|\\.|'')*'|"(?:[^"\\]|\\.|"")*"/g, '?');

function ofSql({ sql }: SqlRequest): Described {
  const operation = /^\s*(\w+)/.exec(sql)?.[1]?.toUpperCase() ?? 'SQL';
  const table = /\b(?:from|into|update)\s+([\w.]+)/i.exec(sql)?.[1];
  const summary = table === undefined ? operation : `${operation} ${table}`;
  return {
    name: summary,
    attributes: {
      [ATTR_DB_SYSTEM_NAME]: DB_SYSTEM_NAME_VALUE_MYSQL,
      [ATTR_DB_OPERATION_NAME]: operation,
      [ATTR_DB_QUERY_SUMMARY]: summary,
      [ATTR_DB_QUERY_TEXT]: withoutValues(sql),
      [ATTR_PEER_SERVICE]: 'mysql',
    },
  };
}

/** The command that an operation sends. */
const REDIS_COMMANDS = {
  ttl: 'TTL',
  idle: 'OBJECT IDLETIME',
  scan: 'SCAN',
  'count-by-prefix': 'SCAN',
  time: 'TIME',
  watch: 'PING',
  watched: 'PING',
} as const;

/** Describes a probe by OpenTelemetry's conventions for HTTP, databases and TLS. Of bodies, headers and values it takes nothing. */
export function describeRequest(observation: Observation, cluster: Cluster, check: string | undefined): Described {
  const request: ProbeRequest = observation.question;
  switch (request.kind) {
    case 'http':
      return ofHttp(request, observation, cluster);
    case 'sql':
      return ofSql(request);
    case 'redis': {
      const command = REDIS_COMMANDS[request.op.name];
      const attributes = {
        [ATTR_DB_SYSTEM_NAME]: DB_SYSTEM_NAME_VALUE_REDIS,
        [ATTR_DB_OPERATION_NAME]: command,
        [ATTR_PEER_SERVICE]: 'redis',
      };
      return { name: command, attributes };
    }
    case 'tls': {
      const { outcome } = observation;
      const protocol = outcome.kind === 'answered' && outcome.answer.kind === 'tls' ? outcome.answer.protocol : undefined;
      const version = protocol?.replace(/^TLSv/, '');
      return { name: 'TLS handshake', attributes: { ...serverOf(request.to, cluster), [ATTR_TLS_PROTOCOL_VERSION]: version } };
    }
    default:
      // Several requests, for one check.
      return { name: check ?? request.kind, attributes: {} };
  }
}
