import type { Cluster } from '../cluster-file/cluster.js';
import { redisCommandOf, sqlTextOf } from '../diagnose/describe/store-commands.js';
import { isSafeToSendByHand } from '../diagnose/facts/cooldown-risk.js';
import { isOfEndedLab, safeCurlCommand, safeRerunCommand } from '../diagnose/phrases/safe-commands.js';
import { withCacheComment } from '../diagnose/phrases/uncached-body.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { HttpRequest, ProbeRequest, TlsRequest } from '../model/probe-request.js';
import { holdsRedacted } from '../model/redacted.js';
import { opensslCommandOf } from './openssl-command.js';
import { hasSpecResult, isSpecCase } from './specs/spec-cases.js';

/** Short reports replace a longer command, such as the curl of a chat, with one that runs aisbf-check again. */
export const MAX_SHORT_COMMAND_LENGTH = 200;

/** Linux refuses an argument above 128 KiB, and a character takes up to 3 bytes. */
const MAX_RUNNABLE_LENGTH = 40_000;

/** In a run merged from several machines, each machine (`vantage`) has its own addresses. */
function clusterOf({ test }: JudgedCase, view: RunView): Cluster {
  const viewOfVantage = view.vantages?.find(({ vantage }) => vantage === test.vantage);
  return (viewOfVantage ?? view).ctx.cluster;
}

function commandOf(request: ProbeRequest, judged: JudgedCase, view: RunView): string | undefined {
  const cluster = clusterOf(judged, view);
  const curl = (http: HttpRequest) => safeCurlCommand(view, http, { vantage: judged.test.vantage, maxLength: MAX_RUNNABLE_LENGTH });
  switch (request.kind) {
    case 'http':
      return curl(request);
    case 'sql':
      return `in MySQL: ${sqlTextOf(request)}`;
    case 'redis':
      return redisCommandOf(request, cluster);
    case 'tls':
      return opensslCommandOf(request, cluster);
    case 'bracket': {
      const innerRequest = request.stimuli.find((candidate) => goesToTargetOf(candidate, judged)) ?? request.stimuli[0];
      return innerRequest === undefined ? undefined : curl(innerRequest);
    }
    case 'convergence': {
      const watchers = request.changes.flatMap((change) => change.watchers);
      const httpPolls = watchers.map(({ ask }) => ask).filter((poll) => poll.kind === 'http');
      const pollOfTarget = httpPolls.find((poll) => goesToTargetOf(poll, judged));
      return pollOfTarget === undefined ? undefined : curl(pollOfTarget);
    }
  }
}

function goesToTargetOf({ to }: HttpRequest | TlsRequest, { test }: JudgedCase): boolean {
  if (test.entry === 'balancer') return to.kind === 'balancer';
  return to.kind === 'node' && to.id === test.node;
}

/** A request with a lower rank is preferred. */
const RANKS = { toTarget: 0, compositeProbe: 1, toOtherTarget: 2, storeQuery: 3 };

const rank = (request: ProbeRequest, judged: JudgedCase): number => {
  if (request.kind === 'http' || request.kind === 'tls') return goesToTargetOf(request, judged) ? RANKS.toTarget : RANKS.toOtherTarget;
  return request.kind === 'bracket' || request.kind === 'convergence' ? RANKS.compositeProbe : RANKS.storeQuery;
};

/** Returns undefined if the test case sent nothing, or if it is not safe to repeat. */
export function repeatCommand(judged: JudgedCase, view: RunView): string | undefined {
  const observations = judged.result.evidence.map((key) => view.responses.get(key)).filter((observation) => observation !== undefined);
  const requests = observations.map(({ question }) => question);
  if (isOfEndedLab(view) && hasSpecResult(judged) && requests.length > 0) return safeRerunCommand(view, { spec: judged.test.part ?? '' });
  // The evidence begins with the request that decided the result. The sort is stable, so that request stays first among those of equal
  // rank. Of a spec, only that request shows the failure.
  const candidates = hasSpecResult(judged) ? requests.slice(0, 1) : requests.toSorted((a, b) => rank(a, judged) - rank(b, judged));
  for (const request of candidates) {
    // The remaining requests only prepared this chat, and would not show its failure.
    if (request.kind === 'http' && !isSafeToSendByHand(view, request)) break;
    // The spec failed before it sent a step of its own.
    if (isSpecCase(judged) && request.step === undefined) break;
    const command = commandOf(request, judged, view);
    if (command !== undefined && !holdsRedacted(command)) return withCacheComment(command);
  }
  return isSpecCase(judged) && requests.length > 0 ? safeRerunCommand(view, { spec: judged.test.part ?? '' }) : undefined;
}
