import { expect, test } from 'vitest';
import type { HttpRequest } from '../../model/probe-request.js';
import { inSendingOrder } from './send-batch.js';

const chat = (node: string, nth: number, atOnce?: true): HttpRequest => ({
  kind: 'http',
  key: `${node} ${nth}`,
  effect: 'spends',
  factors: { node },
  to: { kind: 'node', id: node },
  bearer: { kind: 'none' },
  method: 'POST',
  path: '/',
  chat: { kind: 'direct', providers: [], ...(atOnce === undefined ? {} : { atOnce }) },
});
const sent = (atOnce?: true) => [chat('a', 1, atOnce), chat('a', 2, atOnce), chat('b', 1, atOnce), chat('b', 2, atOnce)];
const keysOf = (requests: readonly HttpRequest[]) =>
  inSendingOrder(requests)
    .flat()
    .map(({ key }) => key);

test('requests are ordered round-robin by target', () => expect(keysOf(sent())).toEqual(['a 1', 'b 1', 'a 2', 'b 2']));

test('concurrent chats to one node are sent together, whatever order they come in', () => {
  const [a1, a2, b1, b2] = sent(true);
  expect(keysOf([a1, b1, a2, b2].flatMap((one) => one ?? []))).toEqual(['a 1', 'a 2', 'b 1', 'b 2']);
});
