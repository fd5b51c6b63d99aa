import { intersection, isEqual, uniqWith } from 'es-toolkit';
import type { Exchange } from '../../../contracts/exchange.js';
import { failedWith, groupedBy, plural, probedNodesOf, unique } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { FactorName, Suspect } from '../../../model/finding.js';
import { suspectsName } from '../../../model/fingerprint.js';
import { showsStandstill } from '../../../patterns/standstills.js';
import { binomialCoefficient } from '../../../patterns/statistics.js';
import { evidenceOf } from '../../claims/evidence.js';
import { makeClaim } from '../../claims/make-claim.js';
import type { NamedFinding } from '../../claims/named-finding.js';
import { decisiveChat, isProviderError, nodeOfChat } from '../../facts/chats.js';
import { wentIntoCooldown } from '../../facts/controls.js';
import { commonPermanentCause } from '../../facts/provider-calls.js';
import { possibleRespondersOf } from '../../facts/responding-providers.js';
import { nodeSuspect, providerSuspect } from '../../facts/suspects.js';
import { suspectsLocationPhrase } from '../../phrases/counts-sentence.js';
import { uncachedChatCommand } from '../../phrases/follow-up.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { claimsWithoutScope, isSpecClaim } from '../../specs/spec-claims.js';
import { absorbing, failuresOf, highestSeverity, type PassFunction, replacing, suspectsOf, withFacts } from '../claim-helpers.js';
import { type ComparedCalls, compareCalls } from './compared-calls.js';
import { isBeyondChance } from './significance.js';

// A provider that fails some calls, and a model that answers differently each time, can seem to fail at any component that a call passes.

/** The kinds of suspect to which a claim may confine failures, and where a chat has them. */
const LEVEL_OF: Readonly<Partial<Record<FactorName, (chat: Exchange) => string | undefined>>> = {
  node: nodeOfChat,
  identity: ({ request }) => request.factors.identity,
  entry: ({ request }) => request.to.kind,
};

const confiningSuspects = ({ finding }: Claim): readonly Suspect[] => finding.culprits.filter(({ factor }) => factor in LEVEL_OF);

const involves = (chat: Exchange, claim: Claim): boolean =>
  confiningSuspects(claim).every(({ factor }) => suspectsOf(claim, factor).includes(LEVEL_OF[factor]?.(chat) ?? ''));

/** Returns the one provider whose failures a claim confines to a node, an identity or the balancer. */
function confinedProvider(view: RunView, claim: Claim): string | undefined {
  if (confiningSuspects(claim).length === 0) return undefined;
  const answerers = failuresOf(view, claim).map((failure) => {
    const chat = decisiveChat(view, failure);
    return chat !== undefined && isProviderError(chat) ? possibleRespondersOf(view, chat) : [];
  });
  const named = suspectsOf(claim, 'provider');
  const providers = named.length > 0 ? named : answerers.reduce((common, next) => intersection(common, next), answerers[0] ?? []);
  return providers.length === 1 ? providers[0] : undefined;
}

const choicesOf = (view: RunView, claims: readonly Claim[]): number =>
  binomialCoefficient(probedNodesOf(view).length, unique(claims.flatMap((claim) => suspectsOf(claim, 'node'))).length);

const nodesIn = (chats: readonly Exchange[]): string =>
  unique(chats.map((chat) => nodeOfChat(chat) ?? 'the balancer'))
    .toSorted()
    .join(', ');

function providerFinding(
  { inside, outside }: ComparedCalls,
  failures: readonly JudgedCase[],
  suspects: readonly Suspect[],
  isInCooldown: boolean,
): NamedFinding {
  const id = 'provider-intermittent';
  const isKnownToVary = inside.passed.length > 0 || (outside.failed.length > 0 && outside.passed.length > 0);
  if (!isKnownToVary) {
    const compared = suspects.some(({ factor }) => factor === 'identity') ? 'tokens' : 'nodes';
    return { id, variant: 'not-compared', values: { compared, where: suspectsLocationPhrase(suspects) } };
  }
  const areAll = (code: 'too-slow' | 'too-expensive'): boolean => failures.length > 0 && failures.every((one) => failedWith(one, code));
  if (areAll('too-slow')) return { id, variant: 'slow' };
  if (areAll('too-expensive')) return { id, variant: 'expensive' };
  return { id, variant: inside.failed.length + outside.failed.length === 1 && !isInCooldown ? 'once' : undefined };
}

function claimAgainstProvider(view: RunView, provider: string, confined: readonly Claim[], calls: ComparedCalls): Claim {
  const failures = confined.flatMap((claim) => failuresOf(view, claim));
  const suspects = uniqWith(confined.flatMap(confiningSuspects), isEqual);
  const failed = [...calls.inside.failed, ...calls.outside.failed];
  const passed = [...calls.inside.passed, ...calls.outside.passed];
  const isUndecided = calls.outside.failed.length === 0;
  const claim = makeClaim('controls', {
    finding: providerFinding(calls, failures, suspects, wentIntoCooldown(view, provider)),
    suspects: [providerSuspect(provider)],
    facts: [
      `${plural(failed.length, 'call')} to ${provider} failed through ${nodesIn(failed)}, and ${passed.length === 0 ? 'none passed' : `${passed.length} passed through ${nodesIn(passed)}`}`,
      ...(isUndecided ? [`there were too few calls to tell whether it fails only ${suspectsLocationPhrase(suspects)}`] : []),
    ],
    next: failed[0] && uncachedChatCommand(view, failed[0].request),
    explains: [],
    comparedWith: 'same-checks',
    ...(isUndecided && { attribution: 'ambiguous', rivals: [[...suspects, providerSuspect(provider)]] }),
  });
  const explains = unique(confined.flatMap((one) => one.explains));
  return { ...claim, explains, finding: { ...claim.finding, severity: highestSeverity(confined) } };
}

/** A node that hangs for a while loses the chat that it is serving. One lost chat is no evidence against its provider. */
function withSilentNodeAsRival(view: RunView, claim: Claim, { inside, outside }: ComparedCalls): Claim {
  const [chat, ...others] = [...inside.failed, ...outside.failed];
  const observation = chat && view.seen.get(chat.request.key);
  const node = chat && nodeOfChat(chat);
  if (others.length > 0 || node === undefined || observation?.outcome.kind !== 'unanswered' || !showsStandstill(observation)) return claim;
  return withFacts(
    { ...claim, finding: { ...claim.finding, attribution: 'ambiguous', rivals: [...claim.finding.rivals, [nodeSuspect(node)]] } },
    `only one call got no response, and ${node} did not respond to GET / meanwhile: the node itself may have stalled`,
  );
}

function withControlsFor(view: RunView, claims: readonly Claim[], provider: string, confined: readonly Claim[]): readonly Claim[] {
  const failures = confined.flatMap((claim) => failuresOf(view, claim));
  const calls = compareCalls(view, provider, failures, (chat) => confined.some((claim) => involves(chat, claim)));
  const { inside, outside } = calls;
  if (inside.failed.length === 0) return claims;
  const rate = { failed: inside.failed.length, of: inside.failed.length + inside.passed.length };
  // No provider rejects a key or a path by chance.
  const isCertain = inside.passed.length === 0 && outside.passed.length > 0 && commonPermanentCause(inside.failed) !== undefined;
  if (outside.failed.length === 0 && (isCertain || isBeyondChance(rate, outside.passed.length, choicesOf(view, confined))))
    return claims.map((claim) => (confined.includes(claim) ? withSilentNodeAsRival(view, claim, calls) : claim));
  const isOverLimit = (claim: Claim): boolean => claim.finding.id === 'provider-too-expensive' || claim.finding.id === 'provider-slow';
  const known = claims.find(
    (claim) =>
      suspectsName(claim.finding.culprits) === `provider ${provider}` && !(isOverLimit(claim) && inside.failed.some(isProviderError)),
  );
  return known === undefined
    ? replacing(claims, confined, withSilentNodeAsRival(view, claimAgainstProvider(view, provider, confined, calls), calls))
    : replacing(claims, [known, ...confined], absorbing(known, confined));
}

/** True if all failures are errors of providers that another call need not get. */
function failsAtProviders(view: RunView, claim: Claim): boolean {
  const chats = failuresOf(view, claim).map((failure) => decisiveChat(view, failure));
  const errors = chats.filter((chat) => chat !== undefined).filter(isProviderError);
  return errors.length === chats.length && commonPermanentCause(errors) === undefined;
}

const mayVary = (view: RunView, claim: Claim): boolean =>
  claim.wording?.variants.includes('may-vary') === true ||
  (claim.wording?.variants.includes('node') === true && isSpecClaim(claim) && failsAtProviders(view, claim));

/** A wrong answer, a late response or a provider's error on one node names that node only if it is more than chance. */
function withControlsForSpecs(view: RunView, claim: Claim): readonly Claim[] {
  if (!mayVary(view, claim)) return [claim];
  const { inside, outside } = evidenceOf(view, claim);
  if (outside.failed === 0 && isBeyondChance(inside, outside.of, choicesOf(view, [claim]))) return [claim];
  const nodes = joinAllNames(suspectsOf(claim, 'node'));
  const fact = `nodes could not be compared: it failed on ${nodes} and passed elsewhere, but too few tests ran to rule out chance`;
  return claimsWithoutScope(view, failuresOf(view, claim), { variant: 'not-compared', values: { nodes } }).map((unscoped) =>
    withFacts(
      { ...unscoped, replaced: [claim], finding: { ...unscoped.finding, attribution: 'ambiguous', rivals: [claim.finding.culprits] } },
      fact,
    ),
  );
}

/**
 * "Only" needs a control: equal requests that were sent and passed elsewhere, no such failure there, and counts that chance would not give.
 * A claim without them names the provider or the spec.
 */
export const requireControls: PassFunction = (view, claims) => {
  // The requests of several machines are compared when their claims are joined.
  if (view.vantages !== undefined) return claims;
  const byProvider = [...groupedBy(claims, (claim) => confinedProvider(view, claim))];
  return byProvider
    .reduce((all, [provider, confined]) => withControlsFor(view, all, provider, confined), claims)
    .flatMap((claim) => withControlsForSpecs(view, claim));
};
