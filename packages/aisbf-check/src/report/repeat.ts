import type { Cluster } from '../cluster-file/cluster.js';
import { curlOf } from '../diagnose/describe/curl.js';
import { redisCommandOf, statementOf } from '../diagnose/describe/store-commands.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { HttpRequest, ProbeRequest, TlsRequest } from '../model/probe-request.js';
import { opensslCommandOf } from './openssl-command.js';
import { isSpecCase } from './specs/spec-cases.js';

/** Returns the cluster as seen from the test case's vantage point, because each vantage point has its own addresses. */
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
      return opensslCommandOf(request, cluster);
    // A bracket and a convergence consist of several requests. The command repeats one that went to the test case's target.
    case 'bracket': {
      const stimulus = request.stimuli.find((candidate) => goesToTargetOf(candidate, judged)) ?? request.stimuli[0];
      return stimulus === undefined ? undefined : curlOf(stimulus, cluster);
    }
    case 'convergence': {
      const sent = request.changes.flatMap(({ watchers }) => watchers.map(({ ask: send }) => send)).filter((step) => step.kind === 'http');
      const toTarget = sent.find((step) => goesToTargetOf(step, judged));
      return toTarget === undefined ? undefined : curlOf(toTarget, cluster);
    }
  }
}

const goesToTargetOf = ({ to }: HttpRequest | TlsRequest, { cell }: JudgedCase): boolean =>
  cell.entry === 'balancer' ? to.kind === 'balancer' : to.kind === 'node' && to.id === cell.node;

/** A lower rank is preferred: a request to the test case's target, then a composite probe, then any other request, then a store query. */
const rank = (request: ProbeRequest, judged: JudgedCase): number => {
  if (request.kind === 'http' || request.kind === 'tls') return goesToTargetOf(request, judged) ? 0 : 2;
  return request.kind === 'bracket' || request.kind === 'convergence' ? 1 : 3;
};

/**
 * Returns the command (curl, openssl, SQL or redis-cli) with which a user can repeat the most relevant request of a test case. Returns undefined if
 * the test case sent nothing.
 */
export function repeatCommand(judged: JudgedCase, view: RunView): string | undefined {
  const requests = judged.verdict.evidence.flatMap((key) => view.seen.get(key)?.question ?? []);
  // The sort is stable, so the deciding request stays first among those of equal rank.
  // The requests of a spec are not sorted, because its failed step may have gone to a node other than the test's target.
  const ordered = isSpecCase(judged) ? requests : requests.toSorted((a, b) => rank(a, judged) - rank(b, judged));
  for (const request of ordered) {
    const command = commandOf(request, judged, view);
    if (command !== undefined) return command;
  }
  return undefined;
}
