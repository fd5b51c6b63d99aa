import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, together } from '../core/judging.js';
import { completionOf } from '../scenarios/chat-result.js';
import { type ConcurrentClient, clientControlChat, concurrentClients } from './clients.js';
import { CHATS_PER_CLIENT, type MarkedChat, markedChat } from './marked-chats.js';

/** A chat that completed. */
export interface CompletedChat extends MarkedChat {
  readonly text: string;
  /** The provider that the response names. */
  readonly servedBy?: string;
  readonly observation: Observation;
}

function* complete(chat: MarkedChat): Judging<readonly CompletedChat[]> {
  const observation = yield* observe(chat.question);
  const { text, servedBy } = (yield* completionOf(chat.question)) ?? {};
  return text === undefined ? [] : [{ ...chat, text, observation, ...omitUndefined({ servedBy }) }];
}

/** Sends the chats numbered `from` up to `to` (exclusive) of all these clients concurrently, and returns those that completed. */
function* sendAtOnce(
  ctx: CheckContext,
  node: string,
  senders: readonly ConcurrentClient[],
  from: number,
  to: number,
): Judging<readonly CompletedChat[]> {
  const waves = Array.from({ length: to - from }, (_, index) => senders.flatMap((client) => markedChat(ctx, node, client, from + index)));
  return (yield* together(waves.flat().map((chat) => complete(chat)))).flat();
}

/** Returns the clients whose provider completes a control chat on this node. */
function* readyClients(ctx: CheckContext, node: string): Judging<readonly ConcurrentClient[]> {
  const completed = yield* together(
    concurrentClients(ctx).map(function* (client): Judging<readonly ConcurrentClient[]> {
      const request = clientControlChat(ctx, node, client);
      return request === undefined || (yield* completionOf(request)) === undefined ? [] : [client];
    }),
  );
  return completed.flat();
}

/**
 * Has several clients send chats to a node concurrently, each with a unique word to repeat, and returns the completed chats. All nodes are
 * tested at the same time, so responses swapped between nodes show too. More chats follow only if at least 2 models repeat their word.
 */
export function* sendConcurrentChats(ctx: CheckContext, node: string): Judging<readonly CompletedChat[]> {
  const ready = yield* readyClients(ctx, node);
  if (ready.length < 2) return [];
  const first = yield* sendAtOnce(ctx, node, ready, 0, 1);
  const repeating = first.flatMap(({ client, text, word }) => (text.includes(word) ? [client] : []));
  return repeating.length < 2 ? first : [...first, ...(yield* sendAtOnce(ctx, node, repeating, 1, CHATS_PER_CLIENT))];
}
