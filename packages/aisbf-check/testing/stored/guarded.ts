import type { Cluster } from '../../src/cluster-file/cluster.js';
import { chatResultOf } from '../../src/engine/guard/chat-result.js';
import { ProviderGuard } from '../../src/engine/guard/provider-guard.js';
import { destinationName } from '../../src/model/key.js';
import type { Outcome } from '../../src/model/observation.js';
import { answered } from '../checks/outcomes.js';
import { type Edit, instead, type Where } from './edits.js';
import { healthy } from './records.js';

/** Withholds the chats that the runner's guard would withhold. It must be the last edit, and serves only one run. */
export function guarded(isHarmAllowed = false): Edit {
  const guard = new ProviderGuard(isHarmAllowed);
  const nodes = healthy().started.cluster.nodes.map(({ id }) => id);
  const withheld = new Map<string, Outcome>();
  return ({ question, outcome }) => {
    if (question.kind === 'bracket') return { outcome: withheld.get(question.stimuli[0]?.key ?? '') ?? outcome };
    if (question.kind !== 'http' || question.chat === undefined) return undefined;
    const targets = question.to.kind === 'balancer' ? nodes : [destinationName(question.to)];
    const detail = guard.forbids(question, targets);
    if (detail !== undefined) {
      const refusal: Outcome = { kind: 'withheld', because: 'would-trip-cooldown', detail };
      withheld.set(question.key, refusal);
      return { outcome: refusal };
    }
    guard.recordSending(question);
    const result = chatResultOf(question, outcome);
    if (result !== undefined) guard.record(question, targets, result);
    return undefined;
  };
}

/** Keeps only these routes of the healthy lab. `support-private` is a rotation of alpha and beta. */
export const onlyRoutes = (...ids: readonly string[]): Pick<Cluster, 'routes'> => ({
  routes: healthy().started.cluster.routes.filter(({ id }) => ids.includes(id)),
});

export const directChatWith =
  (provider: string, node?: string): Where =>
  (request) =>
    request.kind === 'http' &&
    request.chat?.kind === 'direct' &&
    request.factors.provider === provider &&
    (node === undefined || request.factors.node === node);

export const providerError = (status: number): Outcome => answered(500, { detail: `Error code: ${status} - Please try again.` });

export const inCooldown = (provider: string, node?: string): Edit =>
  instead(directChatWith(provider, node), answered(503, { detail: 'Provider temporarily unavailable' }));
