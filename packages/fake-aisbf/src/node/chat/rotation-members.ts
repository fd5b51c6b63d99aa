import type { ProviderConfig, RotationConfig } from '../config.js';
import type { FakeNode } from '../node.js';
import { buildProvider } from '../provider-handler.js';
import { isDisabledInSharedCache } from '../provider-state.js';
import type { ChatRequest, ChatResult } from './chat-types.js';
import { canEnter, type NestedRoute, nestedRouteKind } from './delegation.js';

/** A model that a rotation can send a chat to. */
export interface Candidate {
  readonly provider: string;
  readonly model: string;
  readonly weight: number;
  readonly route?: NestedRoute;
}

/** The owner of a rotation, and the providers that it can use. `ownerId` is null for the global configuration. */
export interface RotationOwner {
  readonly ownerId: number | null;
  readonly providers: ReadonlyMap<string, ProviderConfig>;
  /** Only global rotations can contain other routes. */
  readonly chatWithRoute?: (route: NestedRoute, request: ChatRequest) => Promise<ChatResult>;
}

/** Returns the usable models of a rotation in file order, and the providers that are skipped because they are disabled or unknown. */
export async function availableMembers(
  node: FakeNode,
  rotation: RotationConfig,
  owner: RotationOwner,
  request: ChatRequest,
): Promise<{ readonly candidates: readonly Candidate[]; readonly skipped: readonly string[] }> {
  const candidates: Candidate[] = [];
  const skipped: string[] = [];
  for (const member of rotation.providers) {
    const id = member.provider_id;
    const kind = nestedRouteKind(id);
    if (kind !== undefined) {
      for (const { name, weight = member.weight ?? 1 } of member.models ?? []) {
        const route = { kind, id: name.trim() };
        if (canEnter(request, route)) candidates.push({ provider: id, model: route.id, weight, route });
      }
      continue;
    }
    const config = owner.providers.get(id);
    if (config === undefined || (await isDisabledInSharedCache(node.cache, node.database, owner.ownerId, id))) {
      skipped.push(id);
      continue;
    }
    // If a provider cannot be built, this throws, and the whole rotation returns a plain-text 500, as on real AISBF.
    const provider = await buildProvider(node, id, owner.ownerId);
    // A member that lists no models uses all models of its provider.
    const providerModels = (config.models ?? []).map((model) => ({ name: model.name, weight: member.weight ?? 1 }));
    const models: readonly { readonly name: string; readonly weight?: number | undefined }[] = member.models?.length
      ? member.models
      : providerModels;
    if (provider.state.disabledReason() || models.length === 0) {
      skipped.push(id);
      continue;
    }
    candidates.push(...models.map((model) => ({ provider: id, model: model.name, weight: model.weight ?? member.weight ?? 1 })));
  }
  return { candidates, skipped };
}

/**
 * Sorts candidates by descending weight: a weight is a priority, not a share of the traffic. Candidates that share the top weight take
 * turns (round-robin). Each process keeps its own position, so every node starts with the first candidate.
 */
export function orderByPriority(node: FakeNode, roundRobinKey: string, candidates: readonly Candidate[]): readonly Candidate[] {
  const sorted = [...candidates].sort((a, b) => b.weight - a.weight);
  const topCandidates = sorted.filter((candidate) => candidate.weight === sorted[0]?.weight);
  if (topCandidates.length < 2) return sorted;
  const position = (node.roundRobin.get(roundRobinKey) ?? 0) % topCandidates.length;
  node.roundRobin.set(roundRobinKey, position + 1);
  return [...topCandidates.slice(position), ...topCandidates.slice(0, position), ...sorted.slice(topCandidates.length)];
}
