import { mockAisbf } from 'aisbf-check/fake/msw';
import { HttpResponse, http } from 'msw';
import { setupServer } from 'msw/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createBot } from '../src/bot.js';

const node = await mockAisbf({ url: 'https://ai.bikeshop.example', config: 'aisbf', user: 'helpbot' });
// The last handler keeps all other requests off the network.
const server = setupServer(
  ...node.handlers,
  http.all('*', () => HttpResponse.error()),
);
beforeAll(() => server.listen());
afterAll(() => server.close());

test('the model gets the order that it has requested', async () => {
  node.script([{ toolCall: { name: 'get_order', arguments: { id: '42' } } }, { text: 'It is on its way.' }]);
  expect(await createBot(node.clientOptions('helpbot')).ask('Where is my bike?')).toBe('It is on its way.');
  expect(JSON.stringify(node.requests().at(-1)?.body)).toContain('Order 42 arrives');
});
