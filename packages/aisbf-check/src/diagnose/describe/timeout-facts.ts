import { uniq } from 'es-toolkit';
import { exceededTimeout } from '../../engine/probes/exceeded-timeout.js';
import { observationsOf } from '../../judge/observer/timing-failures.js';
import { casesWithIds } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { wasStillStreaming } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import type { Claim } from '../rule.js';

/** A run waits less after its first time-out. A request that timed out before this share of its limit had such a shortened wait. */
const MIN_SHARE_OF_LIMIT = 0.9;

/** The evidence of test cases is not enough: it lacks the first chats with a provider. */
function callsOfSuspects({ responses }: RunView, { finding }: Claim): readonly Observation[] {
  const providers = finding.culprits.filter((suspect) => suspect.factor === 'provider').map(({ level }) => level);
  if (providers.length === 0) return [];
  return [...responses.all()].filter(({ question }) => providers.includes(question.factors.provider ?? ''));
}

export function timeoutFacts(view: RunView, claim: Claim): readonly string[] {
  const evidence = casesWithIds(view, claim.explains).flatMap((judged) => observationsOf(judged, view.responses));
  const exceeded = [...evidence, ...callsOfSuspects(view, claim)].flatMap((observation) => {
    const timeout = exceededTimeout(view.ctx, observation);
    return timeout === undefined ? [] : { ...timeout, waitedFully: observation.durationMs >= MIN_SHARE_OF_LIMIT * timeout.ms };
  });
  if (exceeded.length === 0) return [];
  const fullWaits = exceeded.filter(({ waitedFully }) => waitedFully);
  const reported = fullWaits.length > 0 ? fullWaits : exceeded;
  const limits = uniq(reported.map(({ ms, key }) => `${ms / 1000} s (${key})`)).toSorted();
  const remark = fullWaits.length > 0 ? '' : '; the run shortened it after an earlier timeout';
  const streams = evidence.some(({ outcome }) => wasStillStreaming(outcome)) ? '; it ended a stream that was still running' : '';
  return [`time limit: ${limits.join(', ')}${remark}${streams}`];
}
