import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { Dispatchers } from '../../packages/aisbf-check/src/runner/transports/http/dispatchers.js';
import { sourceAddress } from '../../packages/aisbf-check/src/runner/transports/http/http-probe.js';
import type { HttpTarget } from '../../packages/aisbf-check/src/runner/transports/http/http-target.js';
import { NO_LIMITS } from '../../packages/aisbf-check/testing/runner/no-limits.js';

const placeAt = (address: string): HttpTarget => ({ url: new URL(address), origin: new URL(address).origin });

test.skipIf(process.platform !== 'linux')('a place on loopback sees clients of different networks', async () => {
  const seen: (string | undefined)[] = [];
  const server = createServer((request, response) => {
    seen.push(request.socket.remoteAddress);
    response.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const place = placeAt(`http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`);
  const dispatchers = new Dispatchers(NO_LIMITS);
  for (const nth of [undefined, 1, 2, 3]) {
    const dispatcher = await dispatchers.single(place, sourceAddress(place, nth));
    const { body } = await dispatcher.request({ origin: place.origin, path: '/', method: 'GET' });
    await body.dump();
    await dispatcher.destroy();
  }
  server.close();
  expect(seen[0]).toBe('127.0.0.1');
  expect(new Set(seen.map((one) => one?.split('.').slice(0, 3).join('.'))).size).toBe(4);
});

test('elsewhere the system chooses the address', () => {
  expect(sourceAddress(placeAt('http://10.0.0.1:80'), 1)).toBeUndefined();
  expect(sourceAddress(placeAt('http://127.0.0.1:80'), undefined)).toBeUndefined();
});
