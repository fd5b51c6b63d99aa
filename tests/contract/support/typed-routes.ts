import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll } from 'vitest';
import { z } from 'zod';
import type { NodeSetup } from '../../../packages/lab/src/generated-files/node-files.js';
import type { Chat, Response, Subject } from './subject.js';

export const SDK_TYPES = ['kilo', 'codex', 'coderai'] as const;

/** The `max_request_tokens` of the model `short` of each provider. */
const REQUEST_LIMIT = 1000;

/** Each provider is a copy of the lab's `beta`, and has its address. Only those named `rests-` keep a cooldown. */
const PROVIDERS = {
  ...Object.fromEntries([...SDK_TYPES, 'ollama'].map((type) => [`typed-${type}`, { type, default_error_cooldown: 0 }])),
  'rests-first': { default_error_cooldown: 600 },
  'rests-second': { default_error_cooldown: 600 },
  'rests-directly': { default_error_cooldown: 600 },
};

const rotation = (id: string, members: readonly string[]) => ({
  model_name: id,
  providers: members.map((provider_id, index) => ({ provider_id, models: [{ name: 'm', weight: 10 - index }] })),
});

function withTypedRoutes(setup: NodeSetup): NodeSetup {
  const { beta } = setup.providers;
  if (beta === undefined) throw new Error('the lab has no provider beta');
  // Each type appends a path of its own.
  const endpoint = new URL(beta.endpoint).origin;
  const models = [{ name: 'm' }, { name: 'short', max_request_tokens: REQUEST_LIMIT }];
  const providers = Object.entries(PROVIDERS).map(([id, fields]) => [id, { ...beta, id, name: id, endpoint, models, ...fields }] as const);
  return {
    ...setup,
    providers: { ...setup.providers, ...Object.fromEntries(providers) },
    rotations: {
      ...setup.rotations,
      typed: rotation('typed', ['typed-codex']),
      resting: rotation('resting', ['rests-first', 'rests-second']),
    },
    autoselects: {
      ...setup.autoselects,
      choosing: {
        model_name: 'choosing',
        description: 'has one member',
        selection_model: 'alpha/chat-model',
        fallback: 'typed',
        available_models: [{ model_id: 'typed', description: 'for everything', priority: 0 }],
      },
    },
  };
}

/** Gives the second node a provider of each type, and routes over them, during the surrounding suite. */
export function useTypedRoutes(subject: () => Subject): void {
  beforeAll(async () => {
    subject().second.setup.put('typed', withTypedRoutes);
    await subject().second.restart();
  });
  afterAll(async () => {
    subject().second.setup.drop('typed');
    await subject().second.restart();
  });
}

export interface Exchange extends Response {
  /** The bodies of the chats that reached the typed providers. */
  readonly received: readonly Readonly<Record<string, unknown>>[];
}

const bodySchema = z.record(z.string(), z.unknown());

/** Sends a chat to the node that has the typed routes. */
export async function exchange(subject: Subject, model: string, more: Chat['more'] = {}): Promise<Exchange> {
  const chats = async () => (await subject.lab.upstreams.requests('beta')).filter(({ fields }) => fields.length > 0);
  const countBefore = (await chats()).length;
  const response = await subject.chat({ model, more, on: subject.second });
  return { ...response, received: (await chats()).slice(countBefore).map(({ body }) => bodySchema.parse(body)) };
}

/** Returns a user's message with a random beginning, so that no cached response is used. */
export const userMessage = (text = '') => ({ role: 'user', content: `${randomUUID()} ${text}` });
