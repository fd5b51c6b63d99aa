import { randomUUID } from 'node:crypto';
import { recordResponseTo } from '../../../../packages/fake-aisbf/src/recorder/record-response.js';
import type { Bearer, RecordedResponse } from '../../../../packages/fake-aisbf/src/recorder/recording.js';
import { chat, get } from '../../../../packages/fake-aisbf/src/recorder/rows.js';
import type { RunningNode } from './cluster.js';

export interface SendChatOptions {
  readonly bearer?: Bearer;
  /** The default is a unique prompt. */
  readonly content?: unknown;
  readonly path?: string;
  readonly more?: Readonly<Record<string, unknown>>;
}

/** Sends a chat to a node, by default to `/api/v1` with a global token. */
export function sendChatTo(node: RunningNode, model: string, { content, ...rest }: SendChatOptions = {}): Promise<RecordedResponse> {
  return recordResponseTo(node.url, chat('say', model, { content: content ?? `prompt ${randomUUID()}`, ...rest }), []);
}

export const asAlice = { path: '/api/u/alice/chat/completions', bearer: 'user' } as const;
export const asRoot = { path: '/api/u/root1/chat/completions', bearer: 'user-admin' } as const;

export const read = (node: RunningNode, path: string, bearer: Bearer = 'global'): Promise<RecordedResponse> =>
  recordResponseTo(node.url, get('read', path, bearer), []);

/** The complete response of a node to an unhandled exception. */
export const internalError = { status: 500, contentType: 'text/plain; charset=utf-8', headers: {}, body: 'Internal Server Error' };

export const detail = (status: number, text: string) => ({ status, json: { detail: text } });
