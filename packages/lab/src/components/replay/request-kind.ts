import { maxBy } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import { omitUndefined } from '../../support/omit-undefined.js';
import type { RequestKind, Scope } from './replay.js';

const MIN_LARGE_BYTES = 100_000;

interface Request extends Pick<RequestKind, 'node' | 'method' | 'token'> {
  readonly url: string;
  readonly json: unknown;
  readonly bytes: number;
}

/** Leaves out what changes from run to run, so that a recorded request and the lab's own have the same kind. */
export function requestKindOf({ node, method, url, token, json, bytes }: Request, specPrompts: readonly string[]): RequestKind {
  const { model, stream, text } = readCompletion(json);
  const prompts = specPrompts.filter((prompt) => text.includes(prompt));
  return {
    method,
    path: url.replace(/\?.*/s, ''),
    token,
    ...omitUndefined({ node, model: model || undefined, contains: maxBy(prompts, ({ length }) => length) }),
    ...(stream && { stream }),
    ...(bytes >= MIN_LARGE_BYTES && { isLarge: true }),
  };
}

export const isInScope = (kind: RequestKind, scope: Scope): boolean =>
  scope.node === kind.node &&
  scope.method === kind.method &&
  (scope.isChat === undefined || kind.model !== undefined) &&
  (['token', 'model', 'stream'] as const).every((field) => scope[field] === undefined || scope[field] === kind[field]);
