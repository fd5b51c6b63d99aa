import { sendForCompletion } from '../../../engine/chat/judge-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe, together } from '../../../engine/judging.js';
import type { Observation } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import { type ConcurrentClient, clientControlChat, concurrentClients } from './clients.js';
import { CHATS_PER_CLIENT, type MarkedChat, markedChat } from './marked-chats.js';

export interface CompletedChat extends MarkedChat {
  readonly text: string;
  /** The provider that the response names. */
  readonly servedBy?: string;
  readonly observation: Observation;
}

function* sendMarkedChat(chat: MarkedChat): Judging<CompletedChat | undefined> {
  const { request } = chat;
  const observation = yield* observe(request);
  const completion = yield* sendForCompletion(request);
  if (completion?.text === undefined) return undefined;
  return { ...chat, text: completion.text, observation, ...omitUndefined({ servedBy: completion.servedBy }) };
}

/** The chat numbered `to` is not sent. */
function* sendAtOnce(
  ctx: CheckContext,
  node: string,
  senders: readonly ConcurrentClient[],
  { from, to }: { readonly from: number; readonly to: number },
): Judging<readonly CompletedChat[]> {
  const chatNumbers = Array.from({ length: to - from }, (_, index) => from + index);
  const chats = chatNumbers.flatMap((nth) => senders.flatMap((client) => markedChat(ctx, node, client, nth)));
  const results = yield* together(chats.map((chat) => sendMarkedChat(chat)));
  return results.filter((chat) => chat !== undefined);
}

function* readyClients(ctx: CheckContext, node: string): Judging<readonly ConcurrentClient[]> {
  const clients = yield* together(
    concurrentClients(ctx).map(function* (client): Judging<ConcurrentClient | undefined> {
      const request = clientControlChat(ctx, node, client);
      if (request === undefined) return undefined;
      const completion = yield* sendForCompletion(request);
      return completion === undefined ? undefined : client;
    }),
  );
  return clients.filter((client) => client !== undefined);
}

/**
 * Has several clients send chats to a node concurrently, and returns the completed chats. Each chat asks the model to repeat a unique word.
 * Further chats follow the first ones only if at least 2 models repeat their word.
 * All nodes are tested at the same time, so responses that are swapped between nodes are detected too.
 */
export function* sendConcurrentChats(ctx: CheckContext, node: string): Judging<readonly CompletedChat[]> {
  const ready = yield* readyClients(ctx, node);
  if (ready.length < 2) return [];
  const firstChats = yield* sendAtOnce(ctx, node, ready, { from: 0, to: 1 });
  const echoingClients = firstChats.filter(({ text, word }) => text.includes(word)).map(({ client }) => client);
  if (echoingClients.length < 2) return firstChats;
  const furtherChats = yield* sendAtOnce(ctx, node, echoingClients, { from: 1, to: CHATS_PER_CLIENT });
  return [...firstChats, ...furtherChats];
}
