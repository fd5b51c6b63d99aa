import { parseModel } from 'aisbf-check/runs';
import type { Replay, RequestKind } from '../../components/replay/replay.js';
import type { WrittenSpec } from '../../topology/spec.js';

// A replay gives its responses to the chats that one revision of the probes sends, such as the second chat through a route.

/** Version 0.1.3 sent these probes. The direct chat of a user's test had that user's token, and later ones have the global token. */
const DIRECTLY_AS_USER = 8;
/** Version 0.1.4 sent these probes, in every lab. A member whose provider has a second model got its chats only through the route. */
const THROUGH_ROUTES = 9;
/** These probes give such a member a direct chat, as those before revision 9 did. */
const DIRECTLY = 10;

/** Returns the revision of the probes that a lab sends to the replay of a record. */
export const revisionForRecord = (recorded = 1): number => (recorded < THROUGH_ROUTES ? DIRECTLY : recorded);

/** A model can be a member for one spec, while another spec calls it directly. The prompt tells whose chat it is. */
function isChatWithMember({ model = '', contains }: RequestKind, specs: readonly WrittenSpec[]): boolean {
  if (contains === undefined || parseModel(model)?.kind !== 'provider') return false;
  const texts = specs.map((spec) => JSON.stringify(spec));
  const withPrompt = texts.filter((text) => text.includes(JSON.stringify(contains).slice(1, -1)));
  return !(withPrompt.length > 0 ? withPrompt : texts).some((text) => text.includes(JSON.stringify(model)));
}

/** Version 0.1.3 replayed the reply of a bad member to the direct chat with it. Version 0.1.4 has a rule of the provider for that. */
function directChatsWithReply({ requests = [], responses = [] }: Replay, specs: readonly WrittenSpec[]): readonly RequestKind[] {
  return requests
    .filter(({ turns }) => turns.some((turn) => responses[turn ?? -1]?.isFromProvider))
    .map(({ kind }) => kind)
    .filter((kind) => isChatWithMember(kind, specs));
}

function revisionThatSends(directChats: readonly RequestKind[]): number {
  if (directChats.length === 0) return THROUGH_ROUTES;
  return directChats.some(({ path }) => path.startsWith('/api/u/')) ? DIRECTLY_AS_USER : DIRECTLY;
}

/** A `lab.json` of version 0.1.4 or earlier states no revision, so this adds the one whose probes meet its responses. */
export function withProbeRevision(replay: Replay, specs: readonly WrittenSpec[] = []): Replay {
  if (replay.responses === undefined || replay.probeRevision !== undefined) return replay;
  return { ...replay, probeRevision: revisionThatSends(directChatsWithReply(replay, specs)) };
}
