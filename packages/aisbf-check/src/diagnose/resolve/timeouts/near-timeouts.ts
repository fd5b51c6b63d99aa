import { partition } from 'es-toolkit';
import { casesWithIds } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { makeClaim } from '../../claims/make-claim.js';
import { chatsOf } from '../../facts/chats.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { wholeClusterSuspect } from '../../facts/suspects.js';
import { isStatistical } from '../../locate/cases/attributed-claim.js';
import { failuresOf, type ReviseClaims } from '../claim-helpers.js';
import { hasOnlyTimeouts } from './timed-out-requests.js';

/**
 * Blames the whole cluster for time-outs on several nodes, if even the fastest chat took half the time limit or more. Chance then decides
 * which chats complete, so the claims that statistics made from the failure rates are replaced.
 * @example With a time limit of 60 s, chats time out on 2 nodes, and the fastest chat of the run takes 45 s. No node or route is blamed.
 */
export const mergeTimeoutsIfAllChatsAreSlow: ReviseClaims = (view, claims) => {
  const [timeoutClaims, otherClaims] = partition(claims, (claim) => isStatistical(claim) && hasOnlyTimeouts(view, claim));
  const timeouts = timeoutClaims.flatMap((claim) => failuresOf(view, claim));
  const nodesWithTimeouts = new Set(timeouts.flatMap(({ test }) => test.node ?? []));
  if (nodesWithTimeouts.size < 2) return claims;

  const completedChats = chatsOf(view).filter(isCompleted);
  if (completedChats.length === 0) return claims;
  const fastestMs = Math.min(...completedChats.map(({ tookMs }) => tookMs));
  const durationMsByKey = new Map(chatsOf(view).map(({ request, tookMs }) => [request.key, tookMs]));
  if (timeouts.some((timeout) => fastestMs < timeLimitMsOf(timeout, durationMsByKey) / 2)) return claims;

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

/** A chat that timed out took as long as its time limit. Returns `Infinity` if none of the test's requests (`evidence`) is a chat. */
const timeLimitMsOf = ({ result }: JudgedCase, chatDurationMsByKey: ReadonlyMap<string, number>): number =>
  Math.min(...result.evidence.map((key) => chatDurationMsByKey.get(key) ?? Infinity));
