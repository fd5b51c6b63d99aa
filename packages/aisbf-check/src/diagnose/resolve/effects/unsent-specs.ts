import { uniq } from 'es-toolkit';
import { casesWithIds } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { plural } from '../../../model/plural.js';
import { STALLED_CHAT_MS } from '../../../patterns/standstills.js';
import { chatsOf } from '../../facts/chats.js';
import { timedOut } from '../../facts/node-states.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { specsUnsentAfterHang } from '../../facts/unsent-specs.js';
import type { Claim } from '../../rule.js';
import { involvesClaimSuspects } from '../../specs/claim-suspects.js';
import { evidenceIdsOf, hasSuspect, type ReviseClaims, suspectsOf, withFacts } from '../claim-helpers.js';

/**
 * Once chats hang, the runner stops sending the tests of specs. This pass gives each unsent test to the first claim
 * that can make chats hang, and whose suspects the test would have used.
 * @example Chats hang on all 3 nodes, and 20 specs are not sent to them. The claim that every chat fails then explains those tests, and
 * says "chats hang, so 60 tests could not be sent".
 */
export const attachUnsentSpecs: ReviseClaims = (view, claims) => {
  const unassigned = new Set(specsUnsentAfterHang(view));
  if (unassigned.size === 0) return claims;
  return claims.map((claim) => {
    if (!mayHangChats(view, claim)) return claim;
    const tests = [...unassigned].filter((judged) => involvesClaimSuspects(view, judged, claim));
    for (const judged of tests) unassigned.delete(judged);
    return tests.length === 0 ? claim : withUnsentTests(view, claim, tests);
  });
};

/** Every chat waits for a provider and for Redis. Any other suspect needs a test that timed out. A mere warning explains no hang. */
function mayHangChats(view: RunView, claim: Claim): boolean {
  if (claim.finding.severity === 'warning') return false;
  if (claim.finding.id === 'every-chat-fails') return true;
  const blamesProviderOrRedis = hasSuspect(claim, 'provider') || suspectsOf(claim, 'store').includes('redis');
  return blamesProviderOrRedis || casesWithIds(view, claim.explains).some(timedOut);
}

function withUnsentTests(view: RunView, claim: Claim, tests: readonly JudgedCase[]): Claim {
  const explains = uniq([...claim.explains, ...tests.map(({ id }) => id)]);
  // `restsOn` (the evidence of the cause) defaults to `explains`. It is set here so that the unsent tests, mere effects, stay out of it.
  const extended = { ...claim, explains, restsOn: evidenceIdsOf(claim) };
  return withFacts(extended, `chats hang, so ${plural(tests.length, 'test')} could not be sent`, ...redisHint(view, claim));
}

/** Without Redis, an AISBF node takes over 10 s for every chat. If the run looks like that and could not test Redis, the evidence says so. */
function redisHint(view: RunView, claim: Claim): readonly string[] {
  const couldTestRedis = view.ctx.cluster.redis !== undefined;
  const blamesMysqlOrRedis = hasSuspect(claim, 'store');
  if (couldTestRedis || blamesMysqlOrRedis) return [];
  const completedChats = chatsOf(view).filter(isCompleted);
  const shortestMs = Math.min(...completedChats.map(({ tookMs }) => tookMs));
  if (completedChats.length === 0 || shortestMs < STALLED_CHAT_MS) return [];
  return [
    `even the shortest chat took ${Math.round(shortestMs / 1000)} s, as happens when Redis is down; add "redis" to the cluster file to test that`,
  ];
}
