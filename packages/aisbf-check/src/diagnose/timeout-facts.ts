import { timeoutsOf } from '../checks/probes/request-timeouts.js';
import type { Timeout } from '../cluster-file/timeouts.js';
import { isTimeout } from '../model/lost-connection.js';
import type { Observation } from '../model/observation.js';
import { casesNamed, unique } from './look.js';
import { observationsOf } from './observer/time-verdicts.js';
import type { Claim, RunView } from './rule.js';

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
  const timeouts = [...evidence, ...callsOfSuspects(view, claim)].flatMap((observation) => exceededTimeout(view, observation) ?? []);
  const limits = unique(timeouts.map(({ ms, key }) => `${ms / 1000} s (${key})`)).toSorted();
  if (limits.length === 0) return claim;
  return { ...claim, finding: { ...claim.finding, facts: [...claim.finding.facts, `time limit: ${limits.join(', ')}`] } };
}
