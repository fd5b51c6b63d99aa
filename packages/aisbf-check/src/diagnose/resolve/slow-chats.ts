import { partition, uniqBy } from 'es-toolkit';
import { casesWithIds, failsWith, isFailedCase, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { chatsIfAllAreSlow } from '../../patterns/standstills.js';
import { makeClaim } from '../claims/make-claim.js';
import { chatsOf } from '../facts/chats.js';
import { sentExchanges } from '../facts/exchanges.js';
import { timedOut } from '../facts/node-states.js';
import { isCompleted } from '../facts/provider-calls.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { isAttributed } from '../locate/cases/attributed-claim.js';
import type { Claim } from '../rule.js';
import { failuresOf, type PassFunction } from './claim-helpers.js';

/** The quickest chats of all providers on all nodes are alike if they differ by at most this factor. */
const MAX_SPREAD = 2;

/** If all chats are slow alike, chance decides which of them exceed a limit. The claims about those chats are then one observation. */
function withLateChatsAsOne(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const [aboutLateChats, others] = partition(claims, (claim) => {
    // A rule names a store only on that store's own evidence.
    if (!isAttributed(claim) && claim.finding.culprits.some(({ factor }) => factor === 'store')) return false;
    const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
    return failures.length > 0 && failures.every((testCase) => testCase.cell.route !== undefined && failsWith('too-slow')(testCase));
  });
  // A single route may simply have too tight a limit, and `every-node-slow` is one observation already.
  if (
    aboutLateChats.length < 2 &&
    aboutLateChats.every(({ rule, finding }) => rule === 'exceeded-limits' || finding.id === 'every-node-slow')
  )
    return claims;
  const quickest = uniqBy(chatsIfAllAreSlow(sentExchanges(view)), ({ request: { factors } }) => `${factors.node} ${factors.provider}`);
  const providers = unique(quickest.flatMap(({ request }) => request.factors.provider ?? [])).toSorted();
  const [minMs = 0, maxMs = 0] = [quickest[0]?.tookMs, quickest.at(-1)?.tookMs];
  if (providers.length < 2 || maxMs > MAX_SPREAD * minMs) return claims;
  const claim = makeClaim('every-chat-fails', {
    finding: { id: 'every-chat-fails', variant: 'slow' },
    suspects: [wholeClusterSuspect],
    facts: [`the fastest chats with ${providers.join(', ')} took ${minMs} to ${maxMs} ms, regardless of the node`],
    explains: aboutLateChats.flatMap(({ explains }) => casesWithIds(view, explains)),
    comparedWith: 'same-checks',
  });
  return [...others, { ...claim, replaced: aboutLateChats }];
}

/** A chat that nearly timed out is no control for one that did. If there are no others, rates cannot locate the time-outs. */
function withTimeoutsAsOne(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const [aboutTimeouts, others] = partition(claims, (claim) => {
    const failed = failuresOf(view, claim);
    return isAttributed(claim) && failed.length > 0 && failed.every(timedOut);
  });
  const failures = aboutTimeouts.flatMap((claim) => failuresOf(view, claim));
  if (unique(failures.flatMap(({ cell }) => cell.node ?? [])).length < 2) return claims;
  const chatMs = new Map(chatsOf(view).map(({ request, tookMs }) => [request.key, tookMs]));
  const completedMs = chatsOf(view).flatMap((chat) => (isCompleted(chat) ? chat.tookMs : []));
  const fastestMs = Math.min(...completedMs);
  const wasClose = (key: string): boolean => (chatMs.get(key) ?? Number.POSITIVE_INFINITY) <= MAX_SPREAD * fastestMs;
  if (completedMs.length === 0 || !failures.every(({ verdict }) => verdict.evidence.some(wasClose))) return claims;
  const claim = makeClaim('every-chat-fails', {
    finding: { id: 'every-chat-fails', variants: ['slow', 'timeouts'], values: {} },
    suspects: [wholeClusterSuspect],
    facts: [`even the fastest chat took ${fastestMs} ms, more than half of the time limit`],
    explains: aboutTimeouts.flatMap(({ explains }) => casesWithIds(view, explains)),
    comparedWith: 'same-checks',
  });
  return [...others, { ...claim, replaced: aboutTimeouts }];
}

export const withCommonSlowness: PassFunction = (view, claims) => withTimeoutsAsOne(view, withLateChatsAsOne(view, claims));
