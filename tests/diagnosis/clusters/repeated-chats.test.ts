import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { BalancerMiddleware } from '../../../packages/lab/src/components/net/hop.js';
import { bufferRequest } from '../../../packages/lab/src/components/net/http-proxy.js';
import { diagnoseBriefly } from './diagnose-lab.js';

const HELD_BACK_MS = 900;

/** Repeats the chats of users' own providers as soon as the response is in the response cache, and only then responds. */
const repeatsCached: BalancerMiddleware = (request, response, sendOn) => {
  // Other requests pass through, because a delayed stream would be a separate fault.
  if (request.method !== 'POST' || request.url?.startsWith('/api/u/') !== true) return false;
  const respond = async (): Promise<void> => {
    const whole = await bufferRequest(request);
    const first = await sendOn(whole);
    (await sendOn(whole)).resume();
    await sleep(HELD_BACK_MS);
    response.writeHead(first.statusCode ?? 502, first.headers);
    pipeline(first, response, () => undefined);
  };
  respond().catch((error: unknown) => response.destroy(error instanceof Error ? error : undefined));
  return true;
};

it('reports repeated chats as not covered if the response cache serves the repeats', async () => {
  await using lab = await startLab({ nodes: 2, engine: 'native' });
  lab.balancer.interpose(repeatsCached);
  const { findings, coverage, exitCode } = await diagnoseBriefly(lab);
  expect(findings).toEqual([]);
  expect(coverage.notCovered.map(({ area }) => area)).toEqual(['chat contents', 'repeated chats']);
  expect(exitCode).toBe(0);
});
