import { failedWith, probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { asWarningIfSpareServes } from '../claims/declared-routes.js';
import { makeClaim } from '../claims/make-claim.js';
import { providerControlsOf, streamControlsOf } from '../facts/controls.js';
import { isCausedByNodeItself } from '../facts/node-own-error.js';
import { brokenNodes } from '../facts/node-states.js';
import { failedCallsTo } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { type ProviderStatus, providerStatuses, separateOverpriced } from '../facts/provider-status.js';
import { nodeSuspect, providerSuspect } from '../facts/suspects.js';
import type { Claim, Rule } from '../rule.js';
import { failingProvidersClaim, groupsByCause } from './provider-failures.js';

const failsEverywhere = ({ failing, working }: ProviderStatus): boolean => failing.length > 0 && working.length === 0;
const failsOnSomeNodes = ({ failing, working }: ProviderStatus): boolean => failing.length > 0 && working.length > 0;

/** Limits the claim to the test cases that exceeded a cost limit, because a high price explains no other failure. */
function overpricedClaim(view: RunView, claim: Claim): Claim {
  const overpriced = new Set(view.cells.filter((testCase) => failedWith(testCase, 'too-expensive')).map(({ id }) => id));
  return { ...claim, explains: claim.explains.filter((id) => overpriced.has(id)) };
}

function streamClaim(view: RunView, status: ProviderStatus): Claim {
  const isRejected = failedCallsTo(view, status.provider).some(({ request }) => request.chat?.stream === true);
  return makeClaim('provider', {
    finding: { id: 'provider-malformed-responses', variant: 'streams', refinement: isRejected ? 'rejected-streams' : undefined },
    suspects: [providerSuspect(status.provider)],
    facts: [`plain chats with ${status.provider} complete`],
    explains: casesExplainedByProvider(view, status.provider),
  });
}

function linkClaim(view: RunView, status: ProviderStatus, node: string): Claim {
  return makeClaim('provider', {
    finding: {
      id: 'node-cannot-reach-provider',
      variant: status.codes.every((code) => code === 'too-slow') ? 'slow' : undefined,
      values: { node, provider: status.provider },
    },
    suspects: [nodeSuspect(node), providerSuspect(status.provider)],
    facts: [],
    explains: casesExplainedByProvider(view, status.provider, node),
  });
}

/** A cooldown alone blames no component. */
export const provider: Rule = {
  id: 'provider',
  propose(view) {
    const faultyNodes = brokenNodes(view);
    const { overpriced, reachability } = separateOverpriced(providerControlsOf(view).filter(({ node }) => !faultyNodes.has(node)));
    const statuses = providerStatuses(reachability);
    const down = statuses.filter(failsEverywhere);
    const neverWorking = new Set(statuses.filter(({ working }) => working.length === 0).map((status) => status.provider));
    const failsPlainChats = (id: string): boolean =>
      neverWorking.has(id) || failedCallsTo(view, id).some(({ request }) => !request.chat?.stream);
    const streamStatuses = providerStatuses(streamControlsOf(view).filter((control) => !failsPlainChats(control.provider)));
    return [
      ...streamStatuses.filter(failsEverywhere).map((status) => streamClaim(view, status)),
      ...groupsByCause(view, down, statuses).map((group) => asWarningIfSpareServes(view, failingProvidersClaim(view, group, neverWorking))),
      ...providerStatuses(overpriced).map((status) => overpricedClaim(view, failingProvidersClaim(view, [status], neverWorking))),
      ...statuses.filter(failsOnSomeNodes).flatMap((status) => {
        // An error that the node itself caused says nothing about its link to the provider.
        const nodes = probedNodesOf(view).filter(
          (node) => status.failing.includes(node) && !isCausedByNodeItself(view, node, status.provider),
        );
        return nodes.map((node) => linkClaim(view, status, node));
      }),
    ];
  },
};
