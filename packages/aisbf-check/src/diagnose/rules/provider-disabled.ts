import { directChats } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Observation } from '../../model/observation.js';
import { controlsOf, type Standing, standings } from '../facts/controls.js';
import { failingNodes, sickNodes } from '../facts/node-states.js';
import { overProvider } from '../facts/over-provider.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

/** The direct asks of a provider through these nodes, when they were made. */
function sendsOf(view: RunView, provider: string, nodes: readonly string[]): readonly Observation[] {
  return [...view.seen.all()].filter(({ question: request, outcome }) => {
    if (request.kind !== 'http' || request.chat?.kind !== 'direct' || request.to.kind !== 'node') return false;
    return outcome.kind === 'answered' && request.factors.provider === provider && nodes.includes(request.to.id);
  });
}

/** A cooldown that all nodes share may have ended between two asks; one that others do not have while they complete is this node's own. */
function othersCompletedAround(view: RunView, { provider, working }: Standing, node: string): boolean {
  const refused = sendsOf(view, provider, [node]).map(({ atMs }) => atMs);
  const others = sendsOf(view, provider, working).map(({ atMs }) => atMs);
  return (
    refused.length > 0 && others.some((before) => before < Math.min(...refused)) && others.some((after) => after > Math.max(...refused))
  );
}

/** A failed call starts a cooldown on all nodes, also if the node that made it fails over every provider. */
const hasFailedCall = (view: RunView, provider: string): boolean =>
  controlsOf(view).some(
    (control) => control.provider === provider && typeof control.outcome === 'object' && failingNodes(view).has(control.node),
  );

function claim(view: RunView, one: Standing, node: string): Claim {
  const sure = othersCompletedAround(view, one, node);
  return makeClaim('provider-disabled', {
    finding: { id: 'node-disabled-provider', variant: sure ? undefined : 'unconfirmed', values: { node, provider: one.provider } },
    suspects: [nodeSuspect(node), { factor: 'provider', level: one.provider }],
    facts: [
      `${node} reports ${one.provider} as disabled or in cooldown; it completes through ${one.working.join(', ')}`,
      sure
        ? `other nodes completed over ${one.provider} before and after ${node} rejected it`
        : 'the order of the requests does not rule out a cooldown of all nodes that ended in between: run it again',
    ],
    explains: overProvider(view, one.provider, node),
    ...(sure ? {} : { attribution: 'ambiguous' as const }),
  });
}

/**
 * A provider that one node calls disabled (a cooldown, or by hand) while other nodes complete over it. Where it fails through yet another
 * node, that may have put it to rest on all of them, unless others are seen to complete all the while.
 */
export const providerDisabled: Rule = {
  id: 'provider-disabled',
  propose(view) {
    const sick = sickNodes(view);
    if (directChats(view).length === 0) return [];
    return standings(controlsOf(view).filter(({ node }) => !sick.has(node)))
      .filter(({ working, cooling }) => working.length > 0 && cooling.length > 0)
      .flatMap((one) =>
        one.cooling
          .filter((node) => !one.working.includes(node))
          .filter((node) => (one.failing.length === 0 && !hasFailedCall(view, one.provider)) || othersCompletedAround(view, one, node))
          .map((node) => claim(view, one, node)),
      );
  },
};
