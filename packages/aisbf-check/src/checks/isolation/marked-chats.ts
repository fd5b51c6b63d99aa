import { digest } from '../../model/key.js';
import { oncePer } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { probedNodes } from '../core/nodes.js';
import { chatRequest } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { type ConcurrentClient, concurrentClients } from './clients.js';

/** Each client sends this many chats, so that they overlap with those of other clients. */
export const CHATS_PER_CLIENT = 3;

/** Matches the unique words of marked chats. */
const MARKER_WORD = /m[0-9a-f]{20}/g;

/** A chat whose prompt tells the model to repeat a unique word, which identifies the response. */
export interface MarkedChat {
  readonly node: string;
  readonly client: ConcurrentClient;
  readonly word: string;
  readonly question: HttpRequest;
}

/** Returns the nth marked chat of a client on a node, or an empty list if it cannot be sent. Its latency is not evaluated. */
export function markedChat(ctx: CheckContext, node: string, client: ConcurrentClient, nth: number): readonly MarkedChat[] {
  const { identity, model, provider } = client;
  const word = `m${digest([ctx.seed, node, identity.id, nth, 'concurrent'], 20)}`;
  const prompt = `aisbf-check: please repeat after me, this one word and nothing else: ${word}`;
  const request = chatRequest(ctx, { to: toNode(node), identity, model, providers: [provider], prompt, nth: `concurrent ${nth}` });
  if (request?.chat === undefined) return [];
  const { lateAfterMs: _, ...chat } = request.chat;
  return [{ node, client, word, question: { ...request, chat: { ...chat, atOnce: true } } }];
}

/** Maps each unique word of the run to its chat. */
const allMarked = oncePer((ctx: CheckContext): ReadonlyMap<string, MarkedChat> => {
  const all = probedNodes(ctx.cluster).flatMap(({ id }) =>
    concurrentClients(ctx).flatMap((client) =>
      Array.from({ length: CHATS_PER_CLIENT }, (_, nth) => markedChat(ctx, id, client, nth)).flat(),
    ),
  );
  return new Map(all.map((one) => [one.word, one]));
});

/** Returns the chats whose unique words occur in the text. */
export const markedChatsIn = (ctx: CheckContext, text: string): readonly MarkedChat[] =>
  (text.match(MARKER_WORD) ?? []).flatMap((word) => allMarked(ctx).get(word) ?? []);
