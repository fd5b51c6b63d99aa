import { isEqual, maxBy, omit, orderBy } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { omitUndefined } from '../../support/omit-undefined.js';
import type { RequestKind, Scope } from './replay.js';

const MIN_LARGE_BYTES = 100_000;

interface Request extends Pick<RequestKind, 'node' | 'method' | 'token'> {
  readonly url: string;
  readonly json: unknown;
  readonly bytes: number;
}

const chatSchema = z.object({ messages: z.array(z.object({ role: z.unknown().optional() }).catch({})) }).catch({ messages: [] });

/** Counts the assistant's messages in a chat. It is undefined for the first turn of a conversation. */
export const earlierRepliesIn = (json: unknown): number | undefined =>
  chatSchema.parse(json).messages.filter(({ role }) => role === 'assistant').length || undefined;

type Turn = Pick<RequestKind, 'earlierReplies'>;

/** Returns the rules that hold for a turn of a conversation: its own first, and then those of earlier turns. */
export function rulesForTurn<Rule extends Turn>(rules: readonly Rule[], turn = 0): readonly Rule[] {
  const turnOf = ({ earlierReplies = 0 }: Turn): number => earlierReplies;
  return orderBy(
    rules.filter((rule) => turnOf(rule) <= turn),
    [turnOf],
    ['desc'],
  );
}

export const differOnlyInTurn = (left: RequestKind, right: RequestKind): boolean =>
  isEqual(omit(left, ['earlierReplies']), omit(right, ['earlierReplies']));

/** Leaves out what changes from run to run, so that a recorded request and the lab's own have the same kind. */
export function requestKindOf({ node, method, url, token, json, bytes }: Request, specPrompts: readonly string[]): RequestKind {
  const { model, stream, text } = readCompletion(json);
  const prompts = specPrompts.filter((prompt) => text.includes(prompt));
  return {
    method,
    path: url.replace(/\?.*/s, ''),
    token,
    ...omitUndefined({ node, model: model || undefined, contains: maxBy(prompts, ({ length }) => length) }),
    ...omitUndefined({ earlierReplies: earlierRepliesIn(json) }),
    ...(stream && { stream }),
    ...(bytes >= MIN_LARGE_BYTES && { isLarge: true }),
  };
}

export const isInScope = (kind: RequestKind, scope: Scope): boolean =>
  scope.node === kind.node &&
  scope.method === kind.method &&
  (scope.isChat === undefined || kind.model !== undefined) &&
  (['token', 'model', 'stream'] as const).every((field) => scope[field] === undefined || scope[field] === kind[field]);
