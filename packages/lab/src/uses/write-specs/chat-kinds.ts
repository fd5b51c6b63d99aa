import { hash } from 'node:crypto';
import { orderBy } from 'es-toolkit';
import { distance } from 'fastest-levenshtein';
import type { ApplicationChat } from './application-chats.js';
import { agentOf, type ChatTraits } from './chat-traits.js';

/** The chats that share one spec. */
export interface Kind {
  /** Its first 8 digits are its family. A kind with attachments, or one of several agents, has 4 more after a hyphen. */
  readonly id: string;
  /** The best request for a spec comes first. */
  readonly chats: readonly [ApplicationChat, ...ApplicationChat[]];
  /** Whether the system prompt is what sets this kind apart from another. */
  readonly isOneOfAgents: boolean;
}

/** A spec that an earlier run wrote, with the traits of the request that it sends. */
export interface ExistingSpec extends ChatTraits {
  readonly id: string;
}

export const KIND_ID = /[\da-f]{8}(?:-[\da-f]{4})?/;
export const MAX_AGENTS = 10;
const MAX_COMPARED_LENGTH = 1000;

const hashOf = (value: unknown, length: number): string => hash('sha256', JSON.stringify(value)).slice(0, length);
const familyOf = ({ id }: { readonly id: string }): string => id.slice(0, 8);

/**
 * A history with an invented call is a kind of its own, because its skipped spec must not replace one that can run.
 * The names of the specs that teams have committed depend on this list.
 */
const familyOfChat = ({ identity, path, model, isStream, tools, lastRole, headers, hasInventedCall }: ApplicationChat): string =>
  hashOf([identity?.name, path, model, isStream, tools, lastRole, headers['user-agent'], hasInventedCall], 8);

/** Returns one kind, or one for each agent. */
function splitByAgent(chats: readonly ApplicationChat[]): readonly Kind[] {
  const agents = Map.groupBy(chats, ({ systemPrompt }) => (systemPrompt === '' ? undefined : agentOf(systemPrompt)));
  const isOneOfAgents = agents.size - Number(agents.has(undefined)) > 1;
  return [...(isOneOfAgents ? agents : [[undefined, chats] as const])].flatMap(([agent, own]) => {
    const [best, ...others] = orderBy(own, ['hasBrokenLink', ({ json }) => json.length, 'json'], ['asc', 'desc', 'desc']);
    if (best === undefined) return [];
    const suffix = isOneOfAgents || best.attachments.length > 0 ? `-${hashOf([best.attachments, isOneOfAgents, agent], 4)}` : '';
    return { id: familyOfChat(best) + suffix, chats: [best, ...others], isOneOfAgents };
  });
}

const hasEqualAttachments = (a: ChatTraits, b: ChatTraits): boolean => a.attachments.join() === b.attachments.join();
const keyOfAgent = ({ attachments, systemPrompt }: ChatTraits): string => `${attachments.join()} ${agentOf(systemPrompt)}`;

/** Returns a rank, which is lowest for the spec that fits best, or undefined if the spec cannot be that of this kind. */
function rankOf({ id, chats: [chat], isOneOfAgents }: Kind, spec: ExistingSpec): number | undefined {
  if (keyOfAgent(chat) === keyOfAgent(spec)) return id === spec.id ? -2 : -1;
  if (!isOneOfAgents && hasEqualAttachments(chat, spec))
    return distance(chat.systemPrompt.slice(0, MAX_COMPARED_LENGTH), spec.systemPrompt.slice(0, MAX_COMPARED_LENGTH));
  return id === spec.id ? MAX_COMPARED_LENGTH + 1 : undefined;
}

/** Gives each kind of a family the id of its existing spec, which may be from a run that saw other agents or attachments. */
function withExistingIds(kinds: readonly Kind[], existing: readonly ExistingSpec[]): readonly Kind[] {
  const pairs = kinds.flatMap((kind) => existing.map((spec) => ({ kind, id: spec.id, rank: rankOf(kind, spec) })));
  const ids = new Map<Kind, string>();
  const taken = new Set<string>();
  const assign = (kind: Kind, id: string): void => {
    ids.set(kind, id);
    taken.add(id);
  };
  const possible = pairs.filter(({ rank }) => rank !== undefined);
  for (const { kind, id } of orderBy(possible, ['rank'], ['asc'])) if (!ids.has(kind) && !taken.has(id)) assign(kind, id);
  // An existing spec that fits no kind may hold edits, so no new kind takes its files.
  for (const { id } of existing) taken.add(id);
  return kinds.map((kind) => {
    let id = ids.get(kind) ?? kind.id;
    while (!ids.has(kind) && taken.has(id)) id = `${familyOf(kind)}-${hashOf(id, 4)}`;
    assign(kind, id);
    return { ...kind, id };
  });
}

/** Returns the kinds that get a spec, and the agents beyond the limit. The order of the chats changes nothing. */
export function kindsOf(chats: readonly ApplicationChat[], existing: readonly ExistingSpec[]) {
  const existingByFamily = Map.groupBy(existing, familyOf);
  const kinds: Kind[] = [];
  const leftOut: (readonly Kind[])[] = [];
  for (const [family, members] of Map.groupBy(chats, familyOfChat)) {
    const specs = existingByFamily.get(family) ?? [];
    const withSpec = new Set(specs.map(keyOfAgent));
    const chosen: Kind[] = [];
    for (const group of Map.groupBy(members, ({ attachments }) => attachments.join()).values()) {
      // A new agent must not displace one that has a spec.
      const agents = splitByAgent(group).map((kind) => ({ kind, hasSpec: withSpec.has(keyOfAgent(kind.chats[0])) }));
      const sorted = orderBy(agents, ['hasSpec', ({ kind }) => kind.chats[0].systemPrompt], ['desc', 'asc']).map(({ kind }) => kind);
      chosen.push(...sorted.slice(0, MAX_AGENTS));
      if (sorted.length > MAX_AGENTS) leftOut.push(sorted.slice(MAX_AGENTS));
    }
    kinds.push(...withExistingIds(orderBy(chosen, ['id'], ['asc']), specs));
  }
  return { kinds, leftOut };
}
