import { timeoutsOf } from '../../checks/probes/request-timeouts.js';
import type { Timeout } from '../../cluster-file/timeouts.js';
import { observationsOf } from '../../judge/observer/timing-failures.js';
import { casesNamed, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import type { Claim } from '../rule.js';

/** If a probe timed out before this share of its limit, the run had shortened the limit after an earlier time-out. */
const MIN_SHARE_OF_LIMIT = 0.9;

/** Returns the limit that ended a probe, or undefined if it did not time out. */
function exceededTimeout({ ctx }: RunView, { question, outcome, durationMs }: Observation): Timeout | undefined {
  if (outcome.kind !== 'unanswered') return undefined;
  const { limits } = ctx.cluster;
  if (outcome.class === 'store-timeout') return { ms: limits.storeTimeoutMs, key: 'limits.storeTimeoutMs' };
  if (outcome.class === 'connect-timeout') return { ms: limits.connectTimeoutMs, key: 'limits.connectTimeoutMs' };
  if (!isTimeout(outcome.class) || question.kind !== 'http') return undefined;
  const { headersTimeoutMs, bodyTimeoutMs, requestTimeoutMs } = timeoutsOf(ctx, question);
  if (outcome.class === 'body-timeout') return durationMs >= requestTimeoutMs.ms ? requestTimeoutMs : bodyTimeoutMs;
  return requestTimeoutMs.ms < headersTimeoutMs.ms ? requestTimeoutMs : headersTimeoutMs;
}

/** The direct chats that precede a route are no test cases, so the evidence of a provider's finding does not list them. */
function callsOfSuspects({ seen }: RunView, { finding }: Claim): readonly Observation[] {
  const providers = finding.culprits.flatMap(({ factor, level }) => (factor === 'provider' ? level : []));
  return providers.length === 0 ? [] : [...seen.all()].filter(({ question }) => providers.includes(question.factors.provider ?? ''));
}

/** Adds the limits that ended the probes of a claim, each with the key of the cluster file that changes it. */
export function withTimeouts(view: RunView, claim: Claim): Claim {
  const evidence = casesNamed(view, claim.explains).flatMap((testCase) => observationsOf(testCase, view.seen));
  const exceeded = [...evidence, ...callsOfSuspects(view, claim)].flatMap((observation) => {
    const timeout = exceededTimeout(view, observation);
    return timeout === undefined ? [] : { ...timeout, isInFull: observation.durationMs >= MIN_SHARE_OF_LIMIT * timeout.ms };
  });
  if (exceeded.length === 0) return claim;
  const inFull = exceeded.filter(({ isInFull }) => isInFull);
  const limits = unique((inFull.length > 0 ? inFull : exceeded).map(({ ms, key }) => `${ms / 1000} s (${key})`)).toSorted();
  const fact = `time limit: ${limits.join(', ')}${inFull.length > 0 ? '' : '; the run waited less after an earlier time-out'}`;
  return { ...claim, finding: { ...claim.finding, facts: [...claim.finding.facts, fact] } };
}
