import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, together } from '../core/judging.js';
import { completionOf } from '../scenarios/chat-result.js';
import { type Client, clients, control } from './clients.js';
import { type Marked, marked, TIMES } from './words.js';

/** A chat that completed. */
export interface Completed extends Marked {
  readonly text: string;
  /** The provider that the response names. */
  readonly servedBy?: string;
  readonly observation: Observation;
}

function* complete(chat: Marked): Judging<readonly Completed[]> {
  const observation = yield* observe(chat.question);
  const { text, servedBy } = (yield* completionOf(chat.question)) ?? {};
  return text === undefined ? [] : [{ ...chat, text, observation, ...omitUndefined({ servedBy }) }];
}

/** Sends these chats of each client at once, and gives those that completed. */
function* sendAtOnce(ctx: CheckContext, node: string, some: readonly Client[], from: number, to: number): Judging<readonly Completed[]> {
  const waves = Array.from({ length: to - from }, (_, index) => some.flatMap((client) => marked(ctx, node, client, from + index)));
  return (yield* together(waves.flat().map((chat) => complete(chat)))).flat();
}

/** Those whose provider has just completed a chat there. */
function* readyClients(ctx: CheckContext, node: string): Judging<readonly Client[]> {
  const completed = yield* together(
    clients(ctx).map(function* (client): Judging<readonly Client[]> {
      const request = control(ctx, node, client);
      return request === undefined || (yield* completionOf(request)) === undefined ? [] : [client];
    }),
  );
  return completed.flat();
}

/**
 * What clients got that sent chats to one node at once. All nodes get theirs at the same time: responses that get lost between them would show as well.
 * A model that does not repeat its first word gets no second; the others go on where at least two of them repeat.
 */
export function* responsesOf(ctx: CheckContext, node: string): Judging<readonly Completed[]> {
  const ready = yield* readyClients(ctx, node);
  if (ready.length < 2) return [];
  const first = yield* sendAtOnce(ctx, node, ready, 0, 1);
  const repeating = first.flatMap(({ client, text, word }) => (text.includes(word) ? [client] : []));
  return repeating.length < 2 ? first : [...first, ...(yield* sendAtOnce(ctx, node, repeating, 1, TIMES))];
}
