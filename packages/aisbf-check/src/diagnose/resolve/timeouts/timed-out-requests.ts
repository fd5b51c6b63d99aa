import type { Exchange } from '../../../contracts/exchange.js';
import { wasGivenUp } from '../../../contracts/given-up.js';
import type { RunView } from '../../../judge/run-view.js';
import { chatsOf } from '../../facts/chats.js';
import { sentExchanges } from '../../facts/exchanges.js';
import { timedOut } from '../../facts/node-states.js';
import { isCompleted } from '../../facts/provider-calls.js';
import type { Claim } from '../../rule.js';
import { failuresOf, suspectsOf } from '../claim-helpers.js';

// A request that times out does not say where it waited, so any component on its path may seem to fail.
// The passes in this folder move the blame to the component that it waited for.

/**
 * Returns the requests on which this tool or a gateway gave up waiting.
 * @example A `504` from the balancer counts. A `502` does not, because a gateway also returns it for a node that is down.
 */
export const timedOutRequests = (view: RunView): readonly Exchange[] =>
  sentExchanges(view).filter(({ request, http }) => {
    const outcome = view.responses.get(request.key)?.outcome;
    if (outcome === undefined) return false;
    // `wasGivenUp` accepts both `502` and `504`.
    return wasGivenUp(request, outcome) && http?.status !== 502;
  });

/**
 * Returns the failed chats that were addressed to the claim's suspected providers. They include the chats that a run sends to each
 * provider before it tests a route. Those belong to no test case, and may be all the evidence that a claim has.
 */
export function failedChatsToSuspects(view: RunView, claim: Claim): readonly Exchange[] {
  const providers = suspectsOf(claim, 'provider');
  if (providers.length === 0) return [];
  return chatsOf(view).filter((chat) => providers.includes(chat.request.factors.provider ?? '') && !isCompleted(chat));
}

export function hasOnlyTimeouts(view: RunView, claim: Claim): boolean {
  const failures = failuresOf(view, claim);
  return failures.length > 0 && failures.every(timedOut);
}
