import type { Cluster } from '../cluster-file/cluster.js';
import { curlOf } from '../diagnose/describe/curl.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { HttpRequest, ProbeRequest, RedisRequest, SqlRequest, SqlValue, TlsRequest } from '../model/probe-request.js';
import { shellQuote, shellRedisUrl } from '../model/shell-quote.js';
import { handshakeOf } from './handshake.js';
import { isSpecCase } from './specs/spec-cases.js';

function sqlLiteral(value: SqlValue): string {
  if (value === null) return 'NULL';
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return `'${value.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
  return 'tokenOf' in value ? `<token of ${value.tokenOf}>` : `<temporary token ${value.ephemeral}>`;
}

function sqlOf({ sql, params }: SqlRequest): string {
  const values = params.values();
  const text = sql.replaceAll('?', () => {
    const next = values.next();
    return next.done === true ? '?' : sqlLiteral(next.value);
  });
  return `in MySQL: ${text.replace(/\s+/g, ' ').trim()}`;
}

function redisCli({ op }: RedisRequest, cluster: Cluster): string | undefined {
  if (cluster.redis === undefined) return undefined;
  const cli = `redis-cli -u "${shellRedisUrl(cluster.redis)}"`;
  if (op.name === 'idle') return `${cli} OBJECT IDLETIME ${shellQuote(op.key)}`;
  if (op.name === 'ttl') return `${cli} TTL ${shellQuote(op.key)}`;
  if (op.name === 'scan') return `${cli} --scan --pattern ${shellQuote(op.pattern)}`;
  return `${cli} --scan | cut -d: -f1,2 | sort | uniq -c`;
}

/** Each vantage point has its own addresses. */
const clusterOf = ({ cell }: JudgedCase, view: RunView): Cluster =>
  (view.vantages?.find(({ vantage }) => vantage === cell.vantage) ?? view).ctx.cluster;

function commandOf(request: ProbeRequest, judged: JudgedCase, view: RunView): string | undefined {
  const cluster = clusterOf(judged, view);
  switch (request.kind) {
    case 'http':
      return curlOf(request, cluster);
    case 'sql':
      return sqlOf(request);
    case 'redis':
      return redisCli(request, cluster);
    case 'tls':
      return handshakeOf(request, cluster);
    case 'bracket': {
      const stimulus = request.stimuli.find((one) => sends(one, judged)) ?? request.stimuli[0];
      return stimulus === undefined ? undefined : curlOf(stimulus, cluster);
    }
    case 'convergence': {
      const sent = request.changes.flatMap(({ watchers }) => watchers.map(({ ask: send }) => send)).filter((step) => step.kind === 'http');
      const own = sent.find((step) => sends(step, judged));
      return own === undefined ? undefined : curlOf(own, cluster);
    }
  }
}

const sends = ({ to }: HttpRequest | TlsRequest, { cell }: JudgedCase): boolean =>
  cell.entry === 'balancer' ? to.kind === 'balancer' : to.kind === 'node' && to.id === cell.node;

const rank = (request: ProbeRequest, judged: JudgedCase): number => {
  if (request.kind === 'http' || request.kind === 'tls') return sends(request, judged) ? 0 : 2;
  return request.kind === 'bracket' || request.kind === 'convergence' ? 1 : 3;
};

/**
 * The one command that best repeats what a test case was judged on: a request to the test case's own node first, then any request, then the look
 * into a store. Undefined where nothing was asked (the test case was left out).
 */
export function repeatCommand(judged: JudgedCase, view: RunView): string | undefined {
  const requests = judged.verdict.evidence.flatMap((key) => view.seen.get(key)?.question ?? []);
  // Stable: among equals the result's own order stands, decisive evidence first.
  // The step of a spec that failed may have gone to another node than the test's own.
  const ordered = isSpecCase(judged) ? requests : requests.toSorted((a, b) => rank(a, judged) - rank(b, judged));
  for (const request of ordered) {
    const command = commandOf(request, judged, view);
    if (command !== undefined) return command;
  }
  return undefined;
}
