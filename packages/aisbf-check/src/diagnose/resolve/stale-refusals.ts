import { saysDisabled, whyDisabled } from '../../engine/chat/disabled-providers.js';
import type { RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { directCallsToProvider } from '../facts/provider-calls.js';
import type { Claim } from '../rule.js';
import { type ReviseClaims, suspectsOf } from './claim-helpers.js';

/**
 * Rewords the claim that all nodes refuse a provider, if neither store gives them a reason. AISBF keeps manual switches
 * and usage limits in MySQL, and cooldowns in Redis. Without any of these, the nodes hold an old state.
 * @example Every node says that `beta` is disabled, but MySQL has no row for it, and Redis no key. The title becomes
 * "Nodes refuse provider beta, which no store disables", and the advice is to restart a node.
 */
export const markStaleRefusals: ReviseClaims = (view, claims) =>
  claims.map((claim) => {
    if (claim.finding.id !== 'provider-unavailable') return claim;
    const [provider] = suspectsOf(claim, 'provider');
    const fact = provider === undefined ? undefined : missingEntryFact(view, provider);
    return fact === undefined ? claim : asStaleRefusal(claim, fact);
  });

/** Says what the run looked for in vain after a node's first refusal. Returns undefined if it found the entry, or could not look. */
function missingEntryFact(view: RunView, provider: string): string | undefined {
  const refusal = directCallsToProvider(view, provider).find(({ reading }) => saysDisabled(reading.meaning));
  if (refusal === undefined) return undefined;
  const { by, isAbsentFromStores } = whyDisabled(view.ctx, refusal.request, refusal.reading.meaning, view.seen);
  if (isAbsentFromStores !== true) return undefined;
  if (by === 'hand') return `MySQL has no disable flag for ${provider}`;
  return `neither MySQL nor Redis has a disable flag, usage limit or cooldown for ${provider}`;
}

/** Only the wording and the evidence change. The suspects, the severity and the explained test cases stay. */
function asStaleRefusal(claim: Claim, fact: string): Claim {
  const { culprits, facts, next, severity } = claim.finding;
  // This new claim only supplies the texts, so it needs no test cases.
  const { wording, finding } = makeClaim(claim.rule, {
    finding: { id: 'provider-unavailable', variant: 'not-in-stores' },
    suspects: culprits,
    facts: [...facts, fact],
    next,
    explains: [],
  });
  return { ...claim, ...(wording && { wording }), finding: { ...finding, severity } };
}
