import { Agent, get } from 'node:http';
import OpenAI from 'openai';
import { expect, it } from 'vitest';
import type { Lab } from '../../packages/lab/src/model/lab.js';

type ClientOptions = ReturnType<Lab['clientOptions']>;

/** Each client keeps its connection open and never retries. It returns a status, or throws if its connection is dead. */
const CLIENTS: Readonly<Record<string, (options: ClientOptions) => () => Promise<number | undefined>>> = {
  fetch:
    ({ baseURL, apiKey }) =>
    async () => {
      const response = await fetch(`${baseURL}/models`, { headers: { authorization: `Bearer ${apiKey}` } });
      await response.text();
      return response.status;
    },
  'node:http'({ baseURL, apiKey }) {
    const options = { agent: new Agent({ keepAlive: true }), headers: { authorization: `Bearer ${apiKey}` } };
    return () =>
      new Promise((resolve, reject) => {
        get(`${baseURL}/models`, options, (response) => response.resume().on('end', () => resolve(response.statusCode))).on(
          'error',
          reject,
        );
      });
  },
  openai(options) {
    const { models } = new OpenAI({ ...options, maxRetries: 0 });
    return () =>
      models.list().then(
        () => 200,
        (error: unknown) => (error instanceof OpenAI.APIError && error.status !== undefined ? error.status : Promise.reject(error)),
      );
  },
};

const CASES = [
  { fault: 'balancer-rejects-everyone', on: undefined, status: 401 },
  { fault: 'balancer-drops-authorization', on: undefined, status: 401 },
  { fault: 'node-drops-authorization', on: 'aisbf-2', status: 401 },
] as const;

/** Declares the tests that a client which is already running meets a fault and its end, on any engine. */
export function runningClientsMeetFaults(getLab: () => Lab): void {
  const cases = Object.entries(CLIENTS).flatMap(([client, create]) => CASES.map((one) => ({ ...one, client, create })));
  it.for(cases)('$client with an open connection meets $fault, its revert and a reset', async ({ create, fault, on, status }) => {
    const lab = getLab();
    const request = create(lab.clientOptions('alice', { on }));
    const statuses = [await request()];
    const injected = await lab.inject(fault, { on });
    statuses.push(await request());
    await injected.revert();
    statuses.push(await request());
    await lab.inject(fault, { on });
    statuses.push(await request());
    await lab.reset();
    statuses.push(await request());
    expect(statuses).toEqual([200, status, 200, status, 200]);
  });
}
