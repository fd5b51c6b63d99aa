import { expect, test } from 'vitest';
import { completion, runSpecs } from './scripted-cluster.js';

const CHAT = 'chat: { model: beta/m, prompt: Hi }';

async function headersOfChats(specs: string, files: Readonly<Record<string, string>> = {}) {
  const reply = () => completion({ content: 'two\nlines' });
  const { received, exitCode } = await runSpecs(specs, reply, { nodeIds: ['n1'], balancer: reply, files, allow: ['spends'] });
  expect(exitCode).toBe(0);
  return received.filter(({ method }) => method === 'POST').map(({ headers }) => headers);
}

test('a chat sends its headers to the node and the balancer, and names the tool in another header', async () => {
  const sent = await headersOfChats(`- { name: a, as: ops, ${CHAT}, headers: { User-Agent: Desk/1.0, X-Title: Büro } }`);
  const own = { 'user-agent': 'Desk/1.0', 'x-title': 'Büro', authorization: 'Bearer token-of-ops' };
  const expected = { ...own, 'x-aisbf-check': expect.stringMatching(/^aisbf-check\//) };
  expect(sent).toMatchObject([expected, expected]);
});

test('a chat gets no default headers, and keeps the User-Agent of the tool', async () => {
  const specs = `{ defaults: { headers: { X-App: shop } }, specs: [{ name: a, as: ops, ${CHAT} }, { name: b, request: GET / }] }`;
  const [sent] = await headersOfChats(specs);
  expect(sent?.['user-agent']).toMatch(/^aisbf-check\//);
  expect(sent).not.toHaveProperty('x-app');
  expect(sent).not.toHaveProperty('x-aisbf-check');
});

test('the headers of a step replace those of its curl command, and keep the others', async () => {
  const body = JSON.stringify({ model: 'beta/m', messages: [{ role: 'user', content: 'Hi' }] });
  const files = { 't.curl': `curl http://a/api/v1/chat/completions -A Old/1 -H 'X-Team: shop' --json '${body}'` };
  const [sent] = await headersOfChats('- { name: a, as: ops, chat: { file: t.curl }, headers: { User-Agent: New/2 } }', files);
  expect(sent).toMatchObject({ 'user-agent': 'New/2', 'x-team': 'shop' });
});

test('a captured line break cannot begin another header', async () => {
  const steps = `[{ ${CHAT}, capture: { said: "choices[0].message.content" } }, { ${CHAT}, headers: { X-Said: "{{said}}" } }]`;
  const sent = await headersOfChats(`- { name: a, as: ops, on: n1, steps: ${steps} }`);
  expect(sent.at(-1)).toMatchObject({ 'x-said': 'two%0Alines' });
});

test('a credential in the headers of a chat is refused', async () => {
  const spec = `- { name: a, as: ops, ${CHAT}, headers: { Authorization: Bearer 3bad4c0ffee } }`;
  await expect(headersOfChats(spec)).rejects.toThrow('a spec file holds no credential');
});
