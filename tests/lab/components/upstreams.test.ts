import { request } from 'undici';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { Behaviour } from '../../../packages/fake-aisbf/src/upstreams/behaviour.js';
import { startUpstreams, type Upstreams } from '../../../packages/lab/src/components/providers/start-upstreams.js';
import { type LabWatchdog, startLabWatchdog } from '../../../packages/lab/src/processes/watchdog.js';

let watchdog: LabWatchdog;
let upstreams: Upstreams;

beforeAll(async () => {
  watchdog = await startLabWatchdog();
  upstreams = await startUpstreams(watchdog, ['red', 'blue']);
});
afterEach(() => upstreams.revert());
afterAll(() => watchdog.release());

const MESSAGES = [{ role: 'user', content: 'hi' }];

async function send(name: string, path: string, body?: object, signal?: AbortSignal) {
  const { host, port } = upstreams.endpoint(name);
  const response = await request(`http://${host}:${port}${path}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { 'content-type': 'application/json' },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    ...(signal === undefined ? {} : { signal }),
  });
  return { status: response.statusCode, headers: response.headers, text: await response.body.text() };
}

const chat = (name: string, more: object = {}) => send(name, '/v1/chat/completions', { model: 'm1', messages: MESSAGES, ...more });
const generate = (name: string, prompt: string, more: object = {}) => send(name, '/api/generate', { model: 'm1', prompt, ...more });

const completion = z.object({
  id: z.string(),
  object: z.literal('chat.completion'),
  choices: z.tuple([z.object({ message: z.object({ role: z.literal('assistant'), content: z.string() }) })]),
  usage: z.object({ total_tokens: z.number() }),
});
const generated = z.object({ response: z.string(), done: z.literal(true), prompt_eval_count: z.number(), eval_count: z.number() });

describe('protocols', () => {
  test.each(['/v1/chat/completions', '/chat/completions'])(
    'OpenAI completions at %s contain the provider name and a request number',
    async (path) => {
      const before = await upstreams.count('red');
      const { text } = await send('red', path, { model: 'm1', messages: MESSAGES });
      const { id, choices } = completion.parse(JSON.parse(text));
      expect(id).toBe(`chatcmpl-red-${before + 1}`);
      expect(choices[0].message.content).toContain(`red n=${before + 1}`);
    },
  );

  test('OpenAI streams are events that end with [DONE]', async () => {
    const { headers, text } = await chat('red', { stream: true });
    expect(headers['content-type']).toContain('text/event-stream');
    const events = text.trim().split('\n\n');
    expect(events.every((event) => event.startsWith('data: '))).toBe(true);
    expect(events.at(-1)).toBe('data: [DONE]');
    const delta = z.object({ choices: z.tuple([z.object({ delta: z.object({ content: z.string().optional() }) })]) });
    const words = events.slice(0, -1).map((event) => delta.parse(JSON.parse(event.slice(6))).choices[0].delta.content ?? '');
    expect(words.join('')).toMatch(/^hello from red n=\d+ model=m1$/);
  });

  test('Ollama responds with one JSON object, or streams JSON lines', async () => {
    expect(generated.parse(JSON.parse((await generate('blue', 'hi')).text)).response).toMatch(/^hello from blue n=\d+/);
    const { headers, text } = await generate('blue', 'hi', { stream: true });
    expect(headers['content-type']).toContain('application/x-ndjson');
    const lines = text.trim().split('\n');
    expect(generated.parse(JSON.parse(lines.at(-1) ?? '')).response).toBe('');
    expect(lines.length).toBeGreaterThan(2);
  });

  test.each(['/api/tags', '/v1/models', '/models'])('%s lists models', async (path) => {
    const { status, text } = await send('red', path);
    expect(status).toBe(200);
    expect(text).toContain('"m1"');
  });

  test('serves embeddings, and responds 404 to unknown paths', async () => {
    expect((await send('red', '/v1/embeddings', { model: 'm1', input: 'x' })).text).toMatch(/"embedding":\[([-\d.]+,){767}[-\d.]+\]/);
    expect((await send('red', '/nowhere')).status).toBe(404);
  });
});

describe('choosing a model for a node', () => {
  const list = (...ids: string[]) =>
    `<aisbf_autoselect_list>\n${ids.map((id) => `<model><model_id>${id}</model_id><model_description>d</model_description></model>\n`).join('')}</aisbf_autoselect_list>`;
  const prompt = `system: an example: ${list('example')}\n\nuser: <aisbf_current_task>x</aisbf_current_task>\n${list('first', 'second')}`;

  test('the first id of the last list is chosen, since the instructions hold an example', async () => {
    expect(generated.parse(JSON.parse((await generate('red', prompt)).text)).response).toBe(
      '<aisbf_model_autoselection>first</aisbf_model_autoselection>',
    );
  });

  test('reads chat messages too, and a test can set the choice', async () => {
    await upstreams.select('red', 'second');
    const { text } = await chat('red', {
      messages: [
        { role: 'system', content: list('example') },
        { role: 'user', content: list('first', 'second') },
      ],
    });
    expect(completion.parse(JSON.parse(text)).choices[0].message.content).toBe(
      '<aisbf_model_autoselection>second</aisbf_model_autoselection>',
    );
  });
});

describe('behaviours', () => {
  const injectBehaviour = async (behaviour: Behaviour) => {
    await upstreams.behave('red', behaviour);
    // The other provider must stay healthy.
    expect((await chat('blue')).status).toBe(200);
  };

  test('status: fails completions with or without Retry-After, and still lists models', async () => {
    await injectBehaviour({ kind: 'status', status: 429, retryAfter: 7 });
    expect(await chat('red')).toMatchObject({ status: 429, headers: { 'retry-after': '7' } });
    expect((await send('red', '/api/tags')).status).toBe(200);
    await injectBehaviour({ kind: 'status', status: 503 });
    const response = await generate('red', 'hi');
    expect(response.status).toBe(503);
    expect(response.headers).not.toHaveProperty('retry-after');
  });

  test('slow: delays the response by at least the given time', async () => {
    await injectBehaviour({ kind: 'slow', ms: 150 });
    const start = performance.now();
    expect((await chat('red')).status).toBe(200);
    expect(performance.now() - start).toBeGreaterThanOrEqual(145);
  });

  test('hang: responds only after the revert', async () => {
    await injectBehaviour({ kind: 'hang' });
    const before = await upstreams.count('red');
    const sending = chat('red');
    await expect.poll(() => upstreams.count('red')).toBe(before + 1);
    await expect(Promise.race([sending, Promise.resolve('none')])).resolves.toBe('none');
    await upstreams.revert();
    expect((await sending).status).toBe(200);
  });

  test('broken-json: sends malformed JSON, streamed or not', async () => {
    await injectBehaviour({ kind: 'broken-json' });
    for (const { status, text } of [await chat('red'), await generate('red', 'hi'), await chat('red', { stream: true })]) {
      expect(status).toBe(200);
      expect(() => JSON.parse(text.replace(/^data: /, ''))).toThrow(SyntaxError);
    }
  });

  test('truncated-stream: aborts the response, streamed or not', async () => {
    await injectBehaviour({ kind: 'truncated-stream' });
    await expect(chat('red', { stream: true })).rejects.toThrow();
    await expect(generate('red', 'hi', { stream: true })).rejects.toThrow();
    await expect(chat('red')).rejects.toThrow();
  });

  test('usage: reports the given token count in both protocols', async () => {
    await injectBehaviour({ kind: 'usage', totalTokens: 5000 });
    expect(completion.parse(JSON.parse((await chat('red')).text)).usage.total_tokens).toBe(5000);
    const { prompt_eval_count, eval_count } = generated.parse(JSON.parse((await generate('red', 'hi')).text));
    expect(prompt_eval_count + eval_count).toBe(5000);
  });

  test('refuse: closes the port, and reopens it after the revert', async () => {
    const { port } = upstreams.endpoint('red');
    await injectBehaviour({ kind: 'refuse' });
    await expect(chat('red')).rejects.toThrow(/ECONNREFUSED/);
    await upstreams.revert();
    expect((await chat('red')).status).toBe(200);
    expect(upstreams.endpoint('red').port).toBe(port);
  });
});

test('records the requests of each provider', async () => {
  const before = (await upstreams.requests('blue')).length;
  await chat('blue', { model: 'm2' });
  await send('blue', '/v1/models');
  expect((await upstreams.requests('blue')).slice(before)).toMatchObject([
    { path: '/v1/chat/completions', model: 'm2' },
    { path: '/v1/models', model: null },
  ]);
});

test('a script survives the revert of behaviours, until another replaces it', async () => {
  await upstreams.script([{ when: { provider: 'red' }, text: 'Scripted.' }]);
  await upstreams.revert();
  expect((await chat('red')).text).toContain('Scripted.');
  expect((await chat('blue')).text).toContain('hello from blue');
  await upstreams.script([]);
  expect((await chat('red')).text).toContain('hello from red');
});

test('an unknown provider is an error', async () => {
  expect(() => upstreams.endpoint('green')).toThrow('Please choose one of red, blue.');
  await expect(upstreams.behave('green', { kind: 'hang' })).rejects.toThrow(/green.*Please choose one of red, blue/);
});
