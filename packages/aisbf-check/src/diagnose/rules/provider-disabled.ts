import { minBy } from 'es-toolkit';
import { saysDisabled, whyDisabled } from '../../engine/chat/disabled-providers.js';
import type { RunView } from '../../judge/run-view.js';
import type { Observation } from '../../model/observation.js';
import { makeClaim } from '../claims/make-claim.js';
import { providerControlsOf } from '../facts/controls.js';
import { disabledInMysql } from '../facts/disabled-in-mysql.js';
import { brokenNodes } from '../facts/node-states.js';
import { nodesFailingEveryChat } from '../facts/nodes-failing-chats.js';
import { directCallsToProvider, isCompleted } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { type ProviderStatus, providerStatuses } from '../facts/provider-status.js';
import { routesNamingProvider } from '../facts/rotations.js';
import { testsSurviveOn } from '../facts/stray-errors.js';
import { nodeSuspect } from '../facts/suspects.js';
import type { Claim, Rule } from '../rule.js';

function directCallsTo(view: RunView, provider: string, nodes: readonly string[]): readonly Observation[] {
  return [...view.responses.all()].filter(({ question, outcome }) => {
    if (question.kind !== 'http' || question.chat?.kind !== 'direct' || question.to.kind !== 'node') return false;
    return outcome.kind === 'answered' && question.factors.provider === provider && nodes.includes(question.to.id);
  });
}

/** True if other nodes completed chats both before and after this node's rejections. The cooldown is then on this node only. */
function othersCompletedAround(view: RunView, { provider, working }: ProviderStatus, node: string): boolean {
  const rejectionTimesMs = directCallsTo(view, provider, [node]).map(({ atMs }) => atMs);
  const completionTimesMs = directCallsTo(view, provider, working).map(({ atMs }) => atMs);
  if (rejectionTimesMs.length === 0) return false;
  const completedBefore = completionTimesMs.some((atMs) => atMs < Math.min(...rejectionTimesMs));
  const completedAfter = completionTimesMs.some((atMs) => atMs > Math.max(...rejectionTimesMs));
  return completedBefore && completedAfter;
}

/** True if a call to the provider failed on a node where every chat fails. Even such a failure starts a cooldown on all nodes. */
const failedOnBrokenNode = (view: RunView, provider: string): boolean =>
  providerControlsOf(view).some((control) => {
    const hasFailed = typeof control.outcome === 'object';
    return control.provider === provider && hasFailed && nodesFailingEveryChat(view).has(control.node);
  });

/** False if the provider is switched off, or if a node called it during a cooldown that Redis holds. Such nodes do not share their state. */
function isOrdinaryCooldown(view: RunView, { provider, cooling }: ProviderStatus): boolean {
  const calls = directCallsToProvider(view, provider);
  const refusal = minBy(
    calls.filter(({ reading }) => saysDisabled(reading.meaning)),
    ({ toMs }) => toMs,
  );
  if (refusal === undefined) return false;
  const { by, secondsLeft = 0 } = whyDisabled(view.ctx, refusal.request, refusal.reading.meaning, view.responses);
  // If several nodes refuse a provider for which Redis holds no cooldown, only MySQL could rule out a switch.
  const { redis, mysql } = view.ctx.cluster;
  if (by === undefined) return cooling.length === 1 || redis === undefined || mysql !== undefined;
  const endMs = refusal.fromMs + 1000 * secondsLeft;
  return by === 'cooldown' && !calls.some((call) => isCompleted(call) && call.fromMs > refusal.toMs && call.toMs < endMs);
}

function claimFor(view: RunView, status: ProviderStatus, node: string): Claim {
  const isConfirmed = othersCompletedAround(view, status, node);
  const routesSurvive = routesNamingProvider(view, status.provider).length === 0 && testsSurviveOn(view, node, status.provider);
  const isHarmless = routesSurvive && isOrdinaryCooldown(view, status);
  const claim = makeClaim('provider-disabled', {
    finding: {
      id: 'node-disabled-provider',
      variants: [isConfirmed ? undefined : 'unconfirmed', isHarmless ? 'routes-survive' : undefined],
      values: { node, provider: status.provider },
    },
    suspects: [nodeSuspect(node), { factor: 'provider', level: status.provider }],
    facts: [
      isConfirmed
        ? `other nodes completed chats with ${status.provider} before and after ${node} rejected it`
        : 'a cluster-wide cooldown may have ended between these requests; run again to rule that out',
    ],
    explains: casesExplainedByProvider(view, status.provider, node),
    ...(isConfirmed ? {} : { attribution: 'ambiguous' as const }),
  });
  // Routes skip a disabled member, so every test may have passed.
  return routesSurvive ? { ...claim, standsAlone: true } : claim;
}

/** A failed call on a third node may have started a cooldown on all nodes. In that case, other nodes must have completed chats throughout. */
export const providerDisabled: Rule = {
  id: 'provider-disabled',
  propose(view) {
    const faultyNodes = brokenNodes(view);
    const statuses = providerStatuses(providerControlsOf(view).filter(({ node }) => !faultyNodes.has(node)));
    // A node that refuses a provider which MySQL lists as disabled is right.
    const partlyDisabled = statuses.filter(
      ({ provider, working, cooling }) => working.length > 0 && cooling.length > 0 && !disabledInMysql(view).includes(provider),
    );
    return partlyDisabled.flatMap((status) => {
      const mayBeSharedCooldown = status.failing.length > 0 || failedOnBrokenNode(view, status.provider);
      return status.cooling
        .filter((node) => !status.working.includes(node))
        .filter((node) => !mayBeSharedCooldown || othersCompletedAround(view, status, node))
        .map((node) => claimFor(view, status, node));
    });
  },
};
