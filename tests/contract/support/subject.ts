import { randomUUID } from 'node:crypto';
import { expect } from 'vitest';
import { z } from 'zod';
import { releaseName } from '../../../packages/fake-aisbf/src/conformance/releases.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import type { LabNode } from '../../../packages/lab/src/model/lab-parts.js';
import { type Reply, send } from '../../../packages/lab/src/support/send.js';
import { identityOf, providerOf } from '../../../packages/lab/src/topology/spec.js';
import { type Kind, releaseHas } from './kinds.js';

export interface Chat {
  readonly model: string;
  /** The identity. The default is ops, a global token. */
  readonly as?: string;
  readonly prompt?: string;
  /** The default is the first node. */
  readonly on?: LabNode;
  readonly more?: Readonly<Record<string, unknown>>;
}

export interface Response extends Reply {
  /** The parsed body, or undefined if it is not JSON. */
  readonly json: unknown;
}

/** The fields of a completion that the contract covers. */
export const completion = z.looseObject({
  id: z.string(),
  object: z.literal('chat.completion'),
  model: z.string(),
  choices: z.tuple([
    z.looseObject({ message: z.looseObject({ role: z.literal('assistant'), content: z.string() }), finish_reason: z.string() }),
  ]),
  usage: z.looseObject({ prompt_tokens: z.number(), completion_tokens: z.number(), total_tokens: z.number() }),
});

/** The system under test: a lab of two nodes of one kind, with the methods of a client. Only `first` has additional rotations. */
export class Subject {
  readonly lab: Lab;
  readonly release: string;
  /** The name of the release in comparisons: `0.99.92` or `0.99.92-repaired`. */
  readonly name: string;

  constructor(lab: Lab, { release, repaired }: Pick<Kind, 'release' | 'repaired'>) {
    this.lab = lab;
    this.release = release;
    this.name = releaseName({ release, repaired });
  }

  get first(): LabNode {
    return this.#node(0);
  }

  get second(): LabNode {
    return this.#node(1);
  }

  has(quirk: string): boolean {
    return releaseHas(this, quirk);
  }

  /** Returns the status of a direct chat whose provider returns this one. */
  statusAfter(providerStatus: number): number {
    if (!this.has('provider-status-forwarded')) return 500;
    return providerStatus < 500 ? providerStatus : 502;
  }

  token(identity: string): string {
    return this.lab.token(identity);
  }

  /** Sends a GET as the identity `as`, or without a token if `as` is undefined. */
  async get(path: string, as?: string, on: LabNode = this.first): Promise<Response> {
    return parsed(await send(`${on.url}${path}`, { timeoutMs: 60_000, ...(as === undefined ? {} : { token: this.token(as) }) }));
  }

  async getWithToken(path: string, token: string, on: LabNode = this.first): Promise<Response> {
    return parsed(await send(`${on.url}${path}`, { timeoutMs: 60_000, token }));
  }

  async chat({ model, as = 'ops', prompt = randomUUID(), on = this.first, more = {} }: Chat): Promise<Response> {
    const { username } = identityOf(this.lab.spec, as);
    const body = { model, messages: [{ role: 'user', content: prompt }], ...more };
    return this.post(username === undefined ? '/api/v1/chat/completions' : `/api/u/${username}/chat/completions`, body, as, on);
  }

  async post(path: string, json: unknown, as = 'ops', on: LabNode = this.first): Promise<Response> {
    return parsed(await send(`${on.url}${path}`, { timeoutMs: 120_000, token: this.token(as), json }));
  }

  /** Waits until the provider's cooldown has ended on every node. */
  async waitForRecovery(provider: string): Promise<void> {
    const { id, model } = providerOf(this.lab.spec, provider);
    for (const on of this.lab.nodes) {
      await expect
        .poll(async () => (await this.chat({ model: `${id}/${model}`, on })).status, { timeout: 120_000, interval: 200 })
        .toBe(200);
    }
  }

  #node(index: number): LabNode {
    const node = this.lab.nodes[index];
    if (node === undefined) throw new Error('the lab has too few nodes');
    return node;
  }
}

export function parsed(reply: Reply): Response {
  try {
    return { ...reply, json: JSON.parse(reply.text) };
  } catch {
    return { ...reply, json: undefined };
  }
}

/** Returns the provider that served a chat. The lab's providers name themselves in their responses. */
export function servedBy(response: Response): string {
  const result = completion.safeParse(response.json);
  if (!result.success) return `${response.status} ${response.text}`;
  return /^hello from (\S+)/.exec(result.data.choices[0].message.content)?.[1] ?? result.data.choices[0].message.content;
}
