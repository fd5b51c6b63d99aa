import { partition, uniqBy } from 'es-toolkit';
import { casesWithIds, failedWith, isFailedCase, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { chatsIfAllAreSlow } from '../../patterns/standstills.js';
import { makeClaim } from '../claims/make-claim.js';
import { sentExchanges } from '../facts/exchanges.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { isAttributed } from '../locate/cases/attributed-claim.js';
import type { Claim } from '../rule.js';
import { hasSuspect, type PassFunction } from './claim-helpers.js';

/** Two chats are about equally slow if one takes at most this many times as long as the other. */
export const MAX_DURATION_RATIO = 2;

/**
 * Replaces the claims (proposed findings) about exceeded latency limits with one claim against the whole cluster, if chats are about
 * equally slow with every provider on every node. Chance then decides which of them exceed a limit.
 * @example Chats with `alpha` take 5200 ms and exceed their limit. All others take 2800 ms, and stay within it. `alpha` is not blamed.
 */
export const mergeEquallySlowChats: PassFunction = (view, claims) => {
  const [latencyClaims, otherClaims] = partition(claims, (claim) => isOnlyAboutSlowChats(view, claim));
  if (latencyClaims.length < 2 && latencyClaims.every(mayStandAlone)) return claims;

  // The chats are sorted by duration, so this keeps the fastest one for each pair of node and provider.
  const sortedChats = chatsIfAllAreSlow(sentExchanges(view));
  const fastestChats = uniqBy(sortedChats, ({ request: { factors } }) => `${factors.node} ${factors.provider}`);
  const providers = unique(fastestChats.flatMap(({ request }) => request.factors.provider ?? [])).toSorted();
  const minMs = fastestChats.at(0)?.tookMs ?? 0;
  const maxMs = fastestChats.at(-1)?.tookMs ?? 0;
  if (providers.length < 2 || maxMs > MAX_DURATION_RATIO * minMs) return claims;

  const clusterClaim = makeClaim('every-chat-fails', {
    finding: { id: 'every-chat-fails', variant: 'slow' },
    suspects: [wholeClusterSuspect],
    facts: [`the fastest chats with ${providers.join(', ')} took ${minMs} to ${maxMs} ms, regardless of the node`],
    explains: latencyClaims.flatMap(({ explains }) => casesWithIds(view, explains)),
    comparedWith: 'same-checks',
  });
  return [...otherClaims, { ...clusterClaim, replaced: latencyClaims }];
};

function isOnlyAboutSlowChats(view: RunView, claim: Claim): boolean {
  // A rule names MySQL or Redis only on that store's own evidence, so its claim stays. An attributed claim is a mere correlation.
  if (hasSuspect(claim, 'store') && !isAttributed(claim)) return false;
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  if (failures.length === 0) return false;
  return failures.every((failure) => failure.cell.route !== undefined && failedWith(failure, 'too-slow'));
}

/** A single route may simply have too tight a limit, and `every-node-slow` is about the whole cluster already. */
const mayStandAlone = ({ rule, finding }: Claim): boolean => rule === 'exceeded-limits' || finding.id === 'every-node-slow';
