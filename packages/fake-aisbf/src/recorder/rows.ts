import type { Bearer, RequestToRecord } from './recording.js';

export const get = (id: string, path: string, bearer: Bearer = 'global'): RequestToRecord => ({ id, method: 'GET', path, bearer });

export const requestWithMethod = (id: string, verb: string, path: string, bearer: Bearer = 'global'): RequestToRecord => ({
  id,
  method: verb,
  path,
  bearer,
});

interface ChatOptions {
  readonly path?: string;
  readonly bearer?: Bearer;
  readonly content?: unknown;
  /** Additional fields of the request body. */
  readonly more?: Readonly<Record<string, unknown>>;
}

/** The text defaults to the id, so that no two requests share a cache entry. */
export const chat = (
  id: string,
  model: string,
  { path = '/api/v1/chat/completions', bearer = 'global', content = id, more = {} }: ChatOptions = {},
): RequestToRecord => ({
  id,
  method: 'POST',
  path,
  bearer,
  body: { model, messages: [{ role: 'user', content }], ...more },
});

export const post = (id: string, path: string, body: unknown, bearer: Bearer = 'global'): RequestToRecord => ({
  id,
  method: 'POST',
  path,
  bearer,
  body,
});

/** Defines a POST whose body is sent as it is, so that it can be invalid JSON. */
export const postText = (id: string, path: string, text: string, bearer: Bearer = 'global'): RequestToRecord => ({
  id,
  method: 'POST',
  path,
  bearer,
  text,
});
