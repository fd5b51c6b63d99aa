import type { Bearer, Row } from './recording.js';

/** Defines a GET request to record. The id describes the case. */
export const get = (id: string, path: string, bearer: Bearer = 'global'): Row => ({ id, method: 'GET', path, bearer });

export const method = (id: string, verb: string, path: string, bearer: Bearer = 'global'): Row => ({ id, method: verb, path, bearer });

interface Chat {
  readonly path?: string;
  readonly bearer?: Bearer;
  readonly content?: unknown;
  readonly more?: Readonly<Record<string, unknown>>;
}

/** Defines a chat with one user message. Its text defaults to the id, so that no two requests share a cache entry. */
export const chat = (
  id: string,
  model: string,
  { path = '/api/v1/chat/completions', bearer = 'global', content = id, more = {} }: Chat = {},
): Row => ({
  id,
  method: 'POST',
  path,
  bearer,
  body: { model, messages: [{ role: 'user', content }], ...more },
});

export const post = (id: string, path: string, body: unknown, bearer: Bearer = 'global'): Row => ({
  id,
  method: 'POST',
  path,
  bearer,
  body,
});

export const postText = (id: string, path: string, text: string, bearer: Bearer = 'global'): Row => ({
  id,
  method: 'POST',
  path,
  bearer,
  text,
});
