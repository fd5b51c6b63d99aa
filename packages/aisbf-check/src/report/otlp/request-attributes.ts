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
import { targetAddressOf } from '../../cluster-file/target-address.js';
import type { Observation } from '../../model/observation.js';
import type { Destination, HttpRequest, ProbeRequest, SqlRequest } from '../../model/probe-request.js';

/** The name has low cardinality, because backends group spans by it. */
export interface SpanDescription {
  readonly name: string;
  readonly attributes: Attributes;
}

/** The query is dropped, because it may contain a token. */
const templateOf = (path: string): string =>
  path
    .replace(/[?#].*$/s, '')
    .replace(/^\/api\/u\/[^/]+/, '/api/u/{username}')
    .replace(/\/aisbf-check-[0-9a-f]+/g, '/{name}');

function serviceNameOf(to: Destination): string {
  if (to.kind === 'balancer') return 'balancer';
  return to.kind === 'node' ? to.id : to.name;
}

/** Jaeger and Tempo draw their service graph from `peer.service`. */
function serverAttributes(to: Destination, cluster: Cluster): Attributes {
  const url = targetAddressOf(to, cluster)?.url;
  const service = { [ATTR_PEER_SERVICE]: serviceNameOf(to) };
  if (url === undefined || !URL.canParse(url)) return service;
  const { hostname, port, protocol } = new URL(url);
  return { ...service, [ATTR_SERVER_ADDRESS]: hostname, [ATTR_SERVER_PORT]: Number(port) || (protocol === 'https:' ? 443 : 80) };
}

function fullUrlOf(to: Destination, template: string, cluster: Cluster): string | undefined {
  const url = targetAddressOf(to, cluster)?.url;
  if (url === undefined || !URL.canParse(url)) return undefined;
  const { origin, pathname } = new URL(url);
  return `${origin}${pathname.replace(/\/$/, '')}${template}`;
}

function describeHttp(request: HttpRequest, { outcome, attempt }: Observation, cluster: Cluster): SpanDescription {
  const response = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;
  const pathTemplate = templateOf(request.path);
  // A step of a user's spec may have `{{unique}}` in its path, which becomes 12 hex digits. Masking them keeps the span's name stable.
  const isSpecStep = request.step !== undefined;
  const template = isSpecStep ? pathTemplate.replace(/\b[0-9a-f]{12}\b/g, '{unique}') : pathTemplate;
  return {
    name: `${request.method} ${template}`,
    attributes: {
      [ATTR_HTTP_REQUEST_METHOD]: request.method,
      [ATTR_URL_FULL]: fullUrlOf(request.to, template, cluster),
      [ATTR_URL_TEMPLATE]: template,
      ...serverAttributes(request.to, cluster),
      [ATTR_HTTP_RESPONSE_STATUS_CODE]: response?.status,
      [ATTR_HTTP_REQUEST_RESEND_COUNT]: attempt > 1 ? attempt - 1 : undefined,
    },
  };
}

/** Built-in checks pass values as parameters, but a custom check may write them into the statement. */
const withoutValues = (sql: string): string => sql.replace(/'(?:[^'\\]|\\.|'')*'|"(?:[^"\\]|\\.|"")*"/g, '?');

function describeSql({ sql }: SqlRequest): SpanDescription {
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

const REDIS_COMMANDS = {
  ttl: 'TTL',
  idle: 'OBJECT IDLETIME',
  scan: 'SCAN',
  'count-by-prefix': 'SCAN',
  time: 'TIME',
  watch: 'PING',
  watched: 'PING',
} as const;

/** Describes a probe by OpenTelemetry's conventions for HTTP, databases and TLS. It never includes bodies, headers or values. */
export function describeRequest(observation: Observation, cluster: Cluster, check: string | undefined): SpanDescription {
  const request: ProbeRequest = observation.question;
  switch (request.kind) {
    case 'http':
      return describeHttp(request, observation, cluster);
    case 'sql':
      return describeSql(request);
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
      return { name: 'TLS handshake', attributes: { ...serverAttributes(request.to, cluster), [ATTR_TLS_PROTOCOL_VERSION]: version } };
    }
    default:
      return { name: check ?? request.kind, attributes: {} };
  }
}
