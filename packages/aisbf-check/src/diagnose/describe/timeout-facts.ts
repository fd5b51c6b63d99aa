import type { Timeout } from '../../cluster-file/timeouts.js';
import { timeoutsOf } from '../../engine/probes/request-timeouts.js';
import { observationsOf } from '../../judge/observer/timing-failures.js';
import { casesWithIds, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import type { Claim } from '../rule.js';

// Adds a line of evidence about time limits to a claim (a proposed finding) whose requests timed out.

/** A run waits less after its first time-out. A request that timed out before this share of its limit had such a shortened wait. */
const MIN_SHARE_OF_LIMIT = 0.9;

/** Returns the limit that ended a request, or undefined if the request did not time out. */
function exceededTimeout({ ctx }: RunView, { question: request, outcome, durationMs }: Observation): Timeout | undefined {
  if (outcome.kind !== 'unanswered') return undefined;
  const { limits } = ctx.cluster;
  if (outcome.class === 'store-timeout') return { ms: limits.storeTimeoutMs, key: 'limits.storeTimeoutMs' };
  if (outcome.class === 'connect-timeout') return { ms: limits.connectTimeoutMs, key: 'limits.connectTimeoutMs' };
  if (!isTimeout(outcome.class) || request.kind !== 'http') return undefined;
  const { headersTimeoutMs, bodyTimeoutMs, requestTimeoutMs } = timeoutsOf(ctx, request);
  if (outcome.class === 'body-timeout') return durationMs >= requestTimeoutMs.ms ? requestTimeoutMs : bodyTimeoutMs;
  return requestTimeoutMs.ms < headersTimeoutMs.ms ? requestTimeoutMs : headersTimeoutMs;
}

/** Returns all requests to the suspected providers. The evidence of test cases is not enough: it lacks the first chats with a provider. */
function callsOfSuspects({ seen: observations }: RunView, { finding }: Claim): readonly Observation[] {
  const providers = finding.culprits.filter((suspect) => suspect.factor === 'provider').map(({ level: name }) => name);
  if (providers.length === 0) return [];
  return [...observations.all()].filter(({ question: request }) => providers.includes(request.factors.provider ?? ''));
}

/** Adds the time limits that the requests of a claim exceeded. Each limit is shown with the key of the cluster file that sets it. */
export function withTimeouts(view: RunView, claim: Claim): Claim {
  const evidence = casesWithIds(view, claim.explains).flatMap((testCase) => observationsOf(testCase, view.seen));
  const exceeded = [...evidence, ...callsOfSuspects(view, claim)].flatMap((observation) => {
    const timeout = exceededTimeout(view, observation);
    return timeout === undefined ? [] : { ...timeout, waitedFully: observation.durationMs >= MIN_SHARE_OF_LIMIT * timeout.ms };
  });
  if (exceeded.length === 0) return claim;
  const fullWaits = exceeded.filter(({ waitedFully }) => waitedFully);
  const reported = fullWaits.length > 0 ? fullWaits : exceeded;
  const limits = unique(reported.map(({ ms, key }) => `${ms / 1000} s (${key})`)).toSorted();
  const remark = fullWaits.length > 0 ? '' : '; the run waited less after an earlier time-out';
  const fact = `time limit: ${limits.join(', ')}${remark}`;
  return { ...claim, finding: { ...claim.finding, facts: [...claim.finding.facts, fact] } };
}
