import type { Cluster } from '../cluster-file/cluster.js';
import { curlOf } from '../diagnose/describe/curl.js';
import { redisCommandOf, statementOf } from '../diagnose/describe/store-commands.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { HttpRequest, ProbeRequest, TlsRequest } from '../model/probe-request.js';
import { handshakeOf } from './handshake.js';
import { isSpecCase } from './specs/spec-cases.js';

/** Each vantage point has its own addresses. */
const clusterOf = ({ cell }: JudgedCase, view: RunView): Cluster =>
  (view.vantages?.find(({ vantage }) => vantage === cell.vantage) ?? view).ctx.cluster;

function commandOf(request: ProbeRequest, judged: JudgedCase, view: RunView): string | undefined {
  const cluster = clusterOf(judged, view);
  switch (request.kind) {
    case 'http':
      return curlOf(request, cluster);
    case 'sql':
      return `in MySQL: ${statementOf(request)}`;
    case 'redis':
      return redisCommandOf(request, cluster);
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
