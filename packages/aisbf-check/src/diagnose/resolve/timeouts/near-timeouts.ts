import { partition } from 'es-toolkit';
import { casesWithIds } from '../../../judge/result-queries.js';
import type { RunView } from '../../../judge/run-view.js';
import { makeClaim } from '../../claims/make-claim.js';
import { chatsOf } from '../../facts/chats.js';
import { timedOut } from '../../facts/node-states.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { wholeClusterSuspect } from '../../facts/suspects.js';
import { isAttributed } from '../../locate/cases/attributed-claim.js';
import type { Claim } from '../../rule.js';
import { failuresOf, type PassFunction } from '../claim-helpers.js';
import { MAX_DURATION_RATIO } from '../slow-chats.js';

/**
 * Blames the whole cluster for time-outs on several nodes, if even the fastest chat took half the time limit or more. Chance then decides
 * which chats complete, so the claims (proposed findings) that statistics made from the failure rates are replaced.
 * @example With a time limit of 60 s, chats time out on 2 nodes, and the fastest chat of the run takes 45 s. No node or route is blamed.
 */
export const mergeTimeoutsIfAllChatsAreSlow: PassFunction = (view, claims) => {
  const [timeoutClaims, otherClaims] = partition(claims, (claim) => isCorrelationOfTimeouts(view, claim));
  const timeouts = timeoutClaims.flatMap((claim) => failuresOf(view, claim));
  const nodesWithTimeouts = new Set(timeouts.flatMap(({ cell }) => cell.node ?? []));
  if (nodesWithTimeouts.size < 2) return claims;

  const completedChats = chatsOf(view).filter(isCompleted);
  if (completedChats.length === 0) return claims;
  const fastestMs = Math.min(...completedChats.map(({ tookMs }) => tookMs));
  const durationMsByKey = new Map(chatsOf(view).map(({ request, tookMs }) => [request.key, tookMs]));
  // A chat that timed out took as long as the time limit. A request that is no chat has no duration here, and never counts.
  const isCloseToFastest = (requestKey: string): boolean => (durationMsByKey.get(requestKey) ?? Infinity) <= MAX_DURATION_RATIO * fastestMs;
  // The evidence of a result (`verdict`) lists the keys of its requests.
  const didFastestNearlyTimeOut = timeouts.every(({ verdict }) => verdict.evidence.some(isCloseToFastest));
  if (!didFastestNearlyTimeOut) return claims;

  const clusterClaim = makeClaim('every-chat-fails', {
    finding: { id: 'every-chat-fails', variants: ['slow', 'timeouts'], values: {} },
    suspects: [wholeClusterSuspect],
    facts: [`even the fastest chat took ${fastestMs} ms, more than half of the time limit`],
    explains: timeoutClaims.flatMap(({ explains }) => casesWithIds(view, explains)),
    // The report counts the failures among all test cases of the same checks.
    comparedWith: 'same-checks',
  });
  return [...otherClaims, { ...clusterClaim, replaced: timeoutClaims }];
};

/** True if the claim comes from statistics and not from a rule, and all its failures are time-outs. */
function isCorrelationOfTimeouts(view: RunView, claim: Claim): boolean {
  if (!isAttributed(claim)) return false;
  const failures = failuresOf(view, claim);
  return failures.length > 0 && failures.every(timedOut);
}
