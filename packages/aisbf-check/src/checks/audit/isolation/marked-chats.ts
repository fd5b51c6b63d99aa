import type { CheckContext } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import { saltedSeed } from '../../../model/cache-marker.js';
import { digest } from '../../../model/key.js';
import { memoizePerObject } from '../../../model/once.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { type ConcurrentClient, concurrentClients } from './clients.js';

/** Each client sends this many chats, so that they overlap with those of other clients. */
export const CHATS_PER_CLIENT = 3;

const MARKER_DIGITS = 20;
const MARKER_WORD = new RegExp(`m[0-9a-f]{${MARKER_DIGITS}}`, 'g');

/** A chat whose prompt tells the model to repeat a unique word, so that a response shows which request it belongs to. */
export interface MarkedChat {
  readonly node: string;
  readonly client: ConcurrentClient;
  readonly word: string;
  readonly request: HttpRequest;
}

export function markedChat(ctx: CheckContext, node: string, client: ConcurrentClient, nth: number): readonly MarkedChat[] {
  const { identity, model, provider } = client;
  const word = `m${digest([saltedSeed(ctx), node, identity.id, nth, 'concurrent'], MARKER_DIGITS)}`;
  const prompt = `aisbf-check: please repeat after me, this one word and nothing else: ${word}`;
  const request = chatRequest(ctx, { to: toNode(node), identity, model, providers: [provider], prompt, nth: `concurrent ${nth}` });
  if (request?.chat === undefined) return [];
  // The latency limit is removed, because the latency of these chats is not evaluated. `atOnce` makes the runner send them together.
  const { lateAfterMs: _latencyLimit, ...chat } = request.chat;
  return [{ node, client, word, request: { ...request, chat: { ...chat, atOnce: true } } }];
}

const markedChatsByWord = memoizePerObject((ctx: CheckContext): ReadonlyMap<string, MarkedChat> => {
  const all = probedNodes(ctx.cluster).flatMap(({ id }) =>
    concurrentClients(ctx).flatMap((client) =>
      Array.from({ length: CHATS_PER_CLIENT }, (_, nth) => markedChat(ctx, id, client, nth)).flat(),
    ),
  );
  return new Map(all.map((chat) => [chat.word, chat]));
});

export const markedChatsIn = (ctx: CheckContext, text: string): readonly MarkedChat[] =>
  (text.match(MARKER_WORD) ?? []).flatMap((word) => markedChatsByWord(ctx).get(word) ?? []);
