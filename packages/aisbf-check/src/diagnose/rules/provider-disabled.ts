import { directChats } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Observation } from '../../model/observation.js';
import { controlsOf, type ProviderStatus, providerStatuses } from '../facts/controls.js';
import { brokenNodes, failingNodes } from '../facts/node-states.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

/** Returns the direct chats over a provider to which one of these nodes responded. */
function directCallsTo(view: RunView, provider: string, nodes: readonly string[]): readonly Observation[] {
  return [...view.seen.all()].filter(({ question: request, outcome }) => {
    if (request.kind !== 'http' || request.chat?.kind !== 'direct' || request.to.kind !== 'node') return false;
    return outcome.kind === 'answered' && request.factors.provider === provider && nodes.includes(request.to.id);
  });
}

/** True if other nodes completed chats both before and after this node's rejections. That rules out a shared cooldown that ended in between. */
function othersCompletedAround(view: RunView, { provider, working }: ProviderStatus, node: string): boolean {
  const refused = directCallsTo(view, provider, [node]).map(({ atMs }) => atMs);
  const others = directCallsTo(view, provider, working).map(({ atMs }) => atMs);
  return (
    refused.length > 0 && others.some((before) => before < Math.min(...refused)) && others.some((after) => after > Math.max(...refused))
  );
}

/** A failed call starts a cooldown on all nodes, also if the node that made it fails over every provider. */
const hasFailedCall = (view: RunView, provider: string): boolean =>
  controlsOf(view).some(
    (control) => control.provider === provider && typeof control.outcome === 'object' && failingNodes(view).has(control.node),
  );

function claimFor(view: RunView, standing: ProviderStatus, node: string): Claim {
  const isConfirmed = othersCompletedAround(view, standing, node);
  return makeClaim('provider-disabled', {
    finding: {
      id: 'node-disabled-provider',
      variant: isConfirmed ? undefined : 'unconfirmed',
      values: { node, provider: standing.provider },
    },
    suspects: [nodeSuspect(node), { factor: 'provider', level: standing.provider }],
    facts: [
      `${node} reports ${standing.provider} as disabled or in cooldown; it completes through ${standing.working.join(', ')}`,
      isConfirmed
        ? `other nodes completed over ${standing.provider} before and after ${node} rejected it`
        : 'the order of the requests does not rule out a cooldown of all nodes that ended in between: run it again',
    ],
    explains: casesExplainedByProvider(view, standing.provider, node),
    ...(isConfirmed ? {} : { attribution: 'ambiguous' as const }),
  });
}

/**
 * Proposes a finding for a provider that one node reports as disabled (in cooldown, or by hand) while other nodes complete chats over it.
 * A failed call on a third node may have started a cooldown on all nodes. In that case, other nodes must have completed chats throughout.
 */
export const providerDisabled: Rule = {
  id: 'provider-disabled',
  propose(view) {
    const sick = brokenNodes(view);
    if (directChats(view).length === 0) return [];
    return providerStatuses(controlsOf(view).filter(({ node }) => !sick.has(node)))
      .filter(({ working, cooling }) => working.length > 0 && cooling.length > 0)
      .flatMap((standing) =>
        standing.cooling
          .filter((node) => !standing.working.includes(node))
          .filter(
            (node) =>
              (standing.failing.length === 0 && !hasFailedCall(view, standing.provider)) || othersCompletedAround(view, standing, node),
          )
          .map((node) => claimFor(view, standing, node)),
      );
  },
};
