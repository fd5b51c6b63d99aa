import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { startLab } from 'aisbf-check-lab';
import { afterAll, expect, test, vi } from 'vitest';
import { ask } from '../contract/topics/scripted-replies.js';
import { endCooldownTests } from '../support/end-cooldown.js';
import { chatText } from '../support/openai-client.js';
import { resetIsolatesTests } from '../support/reset-isolates.js';

const logged: string[] = [];
const script = [
  { when: { model: 'rotation/coding-quick' }, text: 'Never.' },
  { when: { provider: 'gamma' }, status: 500, times: 1 },
];
const lab = await startLab({ nodes: 2, engine: 'native', script, log: (line) => logged.push(line) });
afterAll(() => lab.stop());

test('a lab starts with a rule that can never match, and warns of it', () => {
  expect(logged).toContainEqual(expect.stringContaining('the rule for the model rotation/coding-quick can never match'));
});

test('a reset renews a rule with times', async () => {
  const chat = () => chatText(lab.clientOptions(), 'gamma/chat-model');
  await expect(chat()).rejects.toMatchObject({ status: 500 });
  expect(await chat()).toContain('hello from gamma');
  await lab.reset();
  await expect(chat()).rejects.toMatchObject({ status: 500 });
});

test('script() warns of a rule that can never match, and applies the others', async () => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  await lab.upstreams.script([{ when: { model: 'coding-quick' }, text: 'Never.' }, { text: 'Scripted.' }]);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('the rule for the model coding-quick can never match'));
  expect(await chatText(lab.clientOptions(), 'rotation/coding-quick')).toBe('Scripted.');
  await lab.reset();
});

test.for(['refuse', 'blackhole', 'reset'] as const)(
  'a reset makes a node reachable after a test has called %s on its wire',
  async (cut) => {
    const { url, wires } = lab.node('aisbf-1');
    await wires.client[cut]();
    await lab.reset();
    expect((await fetch(url)).status).toBe(200);
  },
);

test("a reset fails as long as another program has a dead node's port", async () => {
  const { url, wires } = lab.node('aisbf-2');
  await lab.inject('node-down', { on: 'aisbf-2' });
  const other = createServer();
  await once(other.listen(wires.client.port, '127.0.0.1'), 'listening');
  await expect(lab.reset()).rejects.toThrow('cannot be listened on');
  await expect(lab.reset()).rejects.toThrow('cannot be listened on');
  other.close();
  await lab.reset();
  expect((await fetch(url)).status).toBe(200);
});

test('a reset ends a stalled chat, and leaves its reply out of the cache', async () => {
  await lab.reset();
  await lab.upstreams.script([{ text: 'Stalled.', stallAfterChunks: 1 }]);
  const count = await lab.upstreams.count('beta');
  const chats = Promise.allSettled([chatText(lab.clientOptions()), ask(lab.clientOptions(), 'rotation/coding-quick', true)]);
  await expect.poll(() => lab.upstreams.count('beta'), { timeout: 30_000 }).toBeGreaterThan(count);
  await lab.reset();
  await chats;
  expect(await chatText(lab.clientOptions())).toContain('hello from beta');
});

test("the manual's rule with times fails one chat, and the retry succeeds", async () => {
  const manual = await readFile(new URL('../../packages/fake-aisbf/README.md', import.meta.url), 'utf8');
  const [, times, model = ''] = /times: (\d+) }`, one chat with `([^`]+)`/.exec(manual) ?? [];
  await lab.upstreams.script([{ status: 500, times: Number(times) }]);
  await lab.clearCache();
  await expect(chatText(lab.clientOptions(), model)).rejects.toMatchObject({ status: 500 });
  expect(await chatText(lab.clientOptions(), model)).toContain('hello from');
});

test('a reset that restarts the nodes leaves no requests, and providers go on counting', async () => {
  await chatText(lab.clientOptions(), 'beta/chat-model');
  const count = await lab.upstreams.count('beta');
  await lab.node('aisbf-1').stop();
  await lab.reset();
  for (const { id } of lab.spec.providers) expect(await lab.upstreams.requests(id)).toEqual([]);
  expect(await lab.upstreams.count('beta')).toBe(count);
  expect(await chatText(lab.clientOptions(), 'beta/chat-model')).toContain(`n=${count + 1}`);
  expect(await lab.upstreams.requests('beta')).toHaveLength(1);
});

test('in a lab whose release can never use MySQL, a reset restarts only a stopped node', async () => {
  await using broken = await startLab({ nodes: 2, engine: 'native', release: '0.99.92' });
  expect(await broken.node('aisbf-1').logSinceStart()).toContain('Failed to initialize database');
  using start = vi.spyOn(broken.node('aisbf-1'), 'start');
  await broken.node('aisbf-2').stop();
  await broken.reset();
  expect(start).not.toHaveBeenCalled();
  expect(broken.node('aisbf-2').running()).toBe(true);
});

test('a reset does not restart a node whose files name an unusable port of Redis', async () => {
  await using broken = await startLab({ nodes: 1, engine: 'native' });
  const node = broken.node('aisbf-1');
  node.setup.put('no port', (setup) => ({ ...setup, aisbf: { ...setup.aisbf, cache: { ...setup.aisbf.cache, redis_port: 0.5 } } }));
  await node.restart();
  expect(await node.logSinceStart()).toContain('falling back to SQLite');
  using start = vi.spyOn(node, 'start');
  await broken.reset();
  expect(start).not.toHaveBeenCalled();
});

test('a reset restarts only the node that is still at work on a chat', async () => {
  await lab.reset();
  await lab.upstreams.behave('beta', { kind: 'status', status: 500 });
  const busy = lab.node('aisbf-1');
  // The node looks into Redis before it calls the provider.
  busy.wires.redis.delay(60_000);
  const underWay = Promise.allSettled([chatText(lab.clientOptions('ops', { on: busy.id }), 'beta/chat-model')]);
  await expect.poll(() => busy.wires.client.openPosts.count, { timeout: 30_000 }).toBe(1);
  const stopBusy = busy.stop;
  using stop = vi.spyOn(busy, 'stop').mockImplementation(() => stopBusy().then(() => busy.wires.redis.revert()));
  using otherStop = vi.spyOn(lab.node('aisbf-2'), 'stop');
  await lab.reset();
  await underWay;
  expect(stop).toHaveBeenCalled();
  expect(otherStop).not.toHaveBeenCalled();
});

test("a reset ends the cooldown of a user's own provider without a restart", async () => {
  const id = 'alice-home';
  const chat = () => chatText(lab.clientOptions('alice', { on: 'aisbf-1' }), `user-provider/${id}`);
  await lab.reset();
  await lab.upstreams.behave(id, { kind: 'status', status: 429 });
  await expect(chat()).rejects.toThrow();
  expect(await lab.redis.command('KEYS', `*provider_disabled:user:*:${id}`)).toHaveLength(1);
  using start = vi.spyOn(lab.node('aisbf-1'), 'start');
  await lab.reset();
  expect(await chat()).toContain(`hello from ${id}`);
  expect(start).not.toHaveBeenCalled();
});

test('after a failure, a reset makes an autoselect choose again', async () => {
  const model = `autoselect/${Object.keys(lab.node('aisbf-1').setup.current().autoselects)[0]}`;
  async function callsOfOneChat(): Promise<number> {
    await chatText(lab.clientOptions('ops', { on: 'aisbf-1' }), model);
    return (await Promise.all(lab.spec.providers.map(({ id }) => lab.upstreams.requests(id)))).flat().filter(({ body }) => body).length;
  }
  await lab.reset();
  const calls = await callsOfOneChat();
  await lab.upstreams.behave('beta', { kind: 'status', status: 500 });
  await lab.reset();
  expect(calls).toBeGreaterThan(1);
  expect(await callsOfOneChat()).toBe(calls);
});

resetIsolatesTests(() => lab);
endCooldownTests(() => lab);
