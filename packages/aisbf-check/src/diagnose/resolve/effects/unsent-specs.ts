import { casesWithIds, plural, unique } from '../../../judge/result-queries.js';
import type { RunView } from '../../../judge/run-view.js';
import { STALLED_CHAT_MS } from '../../../patterns/standstills.js';
import { chatsOf } from '../../facts/chats.js';
import { timedOut } from '../../facts/node-states.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { specsUnsentAfterHang } from '../../facts/unsent-specs.js';
import type { Claim } from '../../rule.js';
import { involvesClaimSuspects } from '../../specs/claim-suspects.js';
import { type PassFunction, suspectsOf, withFacts } from '../claim-helpers.js';

const mayHangChats = (view: RunView, { finding, explains }: Claim): boolean =>
  finding.severity !== 'warning' &&
  (finding.id === 'every-chat-fails' ||
    finding.culprits.some(({ factor, level }) => factor === 'provider' || (factor === 'store' && level === 'redis')) ||
    casesWithIds(view, explains).some(timedOut));

function redisHint(view: RunView, claim: Claim): readonly string[] {
  const shortestMs = Math.min(
    ...chatsOf(view)
      .filter(isCompleted)
      .map(({ tookMs }) => tookMs),
  );
  const mayBeRedis = view.ctx.cluster.redis === undefined && suspectsOf(claim, 'store').length === 0;
  if (!mayBeRedis || shortestMs < STALLED_CHAT_MS || !Number.isFinite(shortestMs)) return [];
  return [
    `even the shortest chat took ${Math.round(shortestMs / 1000)} s, as happens when Redis is down; add "redis" to the cluster file to test that`,
  ];
}

/** The specs that were not sent because chats hang go under the first error that can make them hang. */
export const attachUnsentSpecs: PassFunction = (view, claims) => {
  const unsent = new Set(specsUnsentAfterHang(view));
  if (unsent.size === 0) return claims;
  return claims.map((claim) => {
    const added = mayHangChats(view, claim) ? [...unsent].filter((test) => involvesClaimSuspects(view, test, claim)) : [];
    if (added.length === 0) return claim;
    for (const test of added) unsent.delete(test);
    const explains = unique([...claim.explains, ...added.map(({ id }) => id)]);
    const fact = `chats hang, so ${plural(added.length, 'test')} could not be sent`;
    return withFacts({ ...claim, explains, restsOn: claim.restsOn ?? claim.explains }, fact, ...redisHint(view, claim));
  });
};
