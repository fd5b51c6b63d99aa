import { partition, uniq, uniqBy } from 'es-toolkit';
import { casesWithIds, failedWith, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { chatsIfAllAreSlow } from '../../patterns/standstills.js';
import { makeClaim } from '../claims/make-claim.js';
import { sentExchanges } from '../facts/exchanges.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { isStatistical } from '../locate/cases/attributed-claim.js';
import type { Claim } from '../rule.js';
import { hasSuspect, type ReviseClaims } from './claim-helpers.js';

/** Two chats are about equally slow if one takes at most this many times as long as the other. */
const MAX_DURATION_RATIO = 2;

/**
 * Replaces the claims about exceeded latency limits with one claim against the whole cluster, if chats are about
 * equally slow with every provider on every node. Chance then decides which of them exceed a limit.
 * @example Chats with `alpha` take 5200 ms and exceed their limit. All others take 2800 ms, and stay within it. `alpha` is not blamed.
 */
export const mergeEquallySlowChats: ReviseClaims = (view, claims) => {
  const [latencyClaims, otherClaims] = partition(claims, (claim) => isOnlyAboutSlowChats(view, claim));
  const [firstClaim] = latencyClaims;
  if (firstClaim === undefined) return claims;
  if (latencyClaims.length === 1 && isPlausibleAlone(firstClaim)) return claims;

  // These are all completed chats, fastest first. If even one of them was not slow, the list is empty, and nothing is merged below.
  const sortedChats = chatsIfAllAreSlow(sentExchanges(view));
  // This keeps the fastest chat of each pair of node and provider.
  const fastestChats = uniqBy(sortedChats, ({ request: { factors } }) => `${factors.node} ${factors.provider}`);
  const providers = uniq(fastestChats.flatMap(({ request }) => request.factors.provider ?? [])).toSorted();
  const minMs = fastestChats.at(0)?.tookMs ?? 0;
  const maxMs = fastestChats.at(-1)?.tookMs ?? 0;
  const areEquallySlow = maxMs <= MAX_DURATION_RATIO * minMs;
  // If only one provider was called, that provider may be the slow one.
  if (providers.length < 2 || !areEquallySlow) return claims;

  const clusterClaim = makeClaim('every-chat-fails', {
    finding: { id: 'every-chat-fails', variant: 'slow' },
    suspects: [wholeClusterSuspect],
    facts: [`the fastest chats with ${providers.join(', ')} took ${minMs} to ${maxMs} ms, regardless of the node`],
    explains: latencyClaims.flatMap(({ explains }) => casesWithIds(view, explains)),
    // The report counts the failures among all test cases of the same checks.
    comparedWith: 'same-checks',
  });
  return [...otherClaims, { ...clusterClaim, replaced: latencyClaims }];
};

function isOnlyAboutSlowChats(view: RunView, claim: Claim): boolean {
  // A claim against a store (MySQL or Redis) rests on that store's own evidence and stays, unless it is a mere statistical correlation.
  if (hasSuspect(claim, 'store') && !isStatistical(claim)) return false;
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  if (failures.length === 0) return false;
  return failures.every(isSlowChat);
}

const isSlowChat = (failure: JudgedCase): boolean => failure.test.route !== undefined && failedWith(failure, 'too-slow');

/** The rule `exceeded-limits` reports one route, whose limit may be too tight. `every-node-slow` blames the whole cluster already. */
const isPlausibleAlone = ({ rule, finding }: Claim): boolean => rule === 'exceeded-limits' || finding.id === 'every-node-slow';
