import { runInNewContext } from 'node:vm';
import type { ExpectedResponse } from 'aisbf-check/runs';
import { range } from 'es-toolkit';
import { expect, test } from 'vitest';
import type { ApplicationRequest } from './application-requests.js';
import { applicationTests } from './application-test.js';
import { applicationLine } from './application-text.js';
import { type ApplicationResult, cacheBypass, resultOf } from './plain-client.js';

const completion = (content: string): Response =>
  Response.json({
    id: 'chat-1',
    object: 'chat.completion',
    created: 1,
    model: 'chat-model',
    choices: [{ index: 0, message: { role: 'assistant', content }, finish_reason: 'stop' }],
  });

const chunk = (delta: object, reason: string | null = null): string =>
  `data: ${JSON.stringify({ id: 'chat-1', object: 'chat.completion.chunk', created: 1, model: 'chat-model', choices: [{ index: 0, delta, finish_reason: reason }] })}\n\n`;

const stream = (body: string): Response => new Response(body, { headers: { 'content-type': 'text/event-stream' } });
const START = chunk({ role: 'assistant', content: '30 days' });
const error = (status: number): Response => Response.json({ detail: 'No.' }, { status });
const brokenBody = (): Response => new Response(new ReadableStream({ pull: (controller) => controller.error(new Error('reset')) }));

const POLICY: ExpectedResponse = { chat: 'plain', expect: [{ kind: 'content', matcher: { contains: '30 days' } }] };
const STREAMED: ExpectedResponse = { ...POLICY, chat: 'stream' };
const FORBIDDEN: ExpectedResponse = { expect: [{ kind: 'status', accepted: [403] }] };

test.each<[string, ExpectedResponse, Response, ApplicationResult['failure']]>([
  ['the expected answer', POLICY, completion('Within 30 days.'), null],
  ['another answer', POLICY, completion('I do not know.'), 'wrong-content'],
  ['a page with status 200', { chat: 'plain', expect: [] }, new Response('<html>Maintenance</html>'), 'wrong-content'],
  ['an error with status 200', { chat: 'plain', expect: [] }, error(200), 'wrong-content'],
  ['an error', POLICY, error(500), 'wrong-status'],
  ['a whole stream', STREAMED, stream(`${START}${chunk({}, 'stop')}data: [DONE]\n\n`), null],
  ['a stream that ends early', STREAMED, stream(START), 'wrong-content'],
  ['a body that breaks off', POLICY, brokenBody(), 'incomplete'],
  ['an expected refusal', FORBIDDEN, error(403), null],
  ['a success in place of a refusal', FORBIDDEN, Response.json({}), 'wrong-status'],
  ['any 200 to another request than a chat', { expect: [] }, new Response('ok'), null],
  ['a late response', { expect: [{ kind: 'maxLatencyMs', limit: -1 }] }, new Response('ok'), 'too-slow'],
])('a client gets %s', async (_name, expected, response, failure) => {
  expect(await resultOf(async () => response, expected)).toEqual({ status: response.status, failure });
});

test('a client that throws got no response', async () => {
  expect(await resultOf(() => Promise.reject(new TypeError('fetch failed')), POLICY)).toEqual({ status: null, failure: 'no-response' });
});

const PROMPT = `It's "late" \`\${now}\` \\ */\n</script>`;
const request: ApplicationRequest = {
  spec: `the "bot's" policy`,
  identity: 'admin',
  method: 'POST',
  path: '/api/u/admin/chat/completions',
  headers: { 'content-type': 'application/json' },
  json: { model: 'rotation/shop', messages: [{ role: 'user', content: `${cacheBypass()}${PROMPT}${cacheBypass()}` }] },
  expected: POLICY,
  timeoutMs: 10_000,
  recordedStatus: 500,
};
const PASSED: ApplicationResult = { status: 200, failure: null };
const failedWith = (status: number): ApplicationResult => ({ status, failure: status === 200 ? 'wrong-content' : 'wrong-status' });

test.each([
  [[PASSED, PASSED], 'none of 2 requests to the balancer failed'],
  [[failedWith(500), PASSED, failedWith(500), PASSED], '2 of 4 requests to the balancer failed: 2 got status 500 (spec'],
  [[failedWith(200), failedWith(503)], '2 of 2 requests to the balancer failed: 1 got status 200 with the wrong content, 1 got status 503'],
])('the line counts the results %j', (results, line) => {
  expect(applicationLine({ request, results })).toContain(line);
});

test('no test is written for a request that did not fail', () => {
  expect(applicationTests([{ request, results: [PASSED] }], false)).toEqual({ source: '', imports: [], files: [] });
});

/** Runs a written test with a client that returns these statuses in a cycle, and returns the prompts that it sent. */
async function runWritten(source: string, statuses: readonly number[]): Promise<readonly string[]> {
  const prompts: string[] = [];
  const bodies: ((context: object) => Promise<void>)[] = [];
  const fetch = async (_url: string, { body }: { body: string }): Promise<Response> => {
    const status = statuses[prompts.push(JSON.parse(body).messages[0].content) % statuses.length] ?? 200;
    return status === 200 ? completion('30 days') : error(status);
  };
  const addTest = (_title: string, body: (typeof bodies)[number]) => bodies.push(body);
  runInNewContext(source, { test: addTest, expect, fetch, resultOf, cacheBypass, URL, AbortSignal });
  await bodies[0]?.({ lab: { clientOptions: () => ({ baseURL: 'http://lab.invalid/api/u/admin', apiKey: 'token' }) } });
  return prompts;
}

test('the written test sends unique prompts, and expects the recorded status at least once', async () => {
  const { source } = applicationTests([{ request, results: [failedWith(503), failedWith(500), PASSED, PASSED] }], false);
  const prompts = await runWritten(source, [200, 200, 500]);
  expect(new Set(prompts).size).toBe(4);
  expect(prompts.map((prompt) => prompt.trim())).toEqual([PROMPT, PROMPT, PROMPT, PROMPT]);
  await expect(runWritten(source, [200])).rejects.toThrow('to deep equally contain');
  await expect(runWritten(source, [503])).rejects.toThrow('to deep equally contain');
});

test('the written test keeps a deeply nested field of the request', () => {
  const parameters = range(20).reduce<object>((schema) => ({ items: schema }), { type: 'string' });
  const { source } = applicationTests([{ request: { ...request, json: { parameters } }, results: [failedWith(500)] }], false);
  expect(source.replaceAll(/\s/g, '')).toContain(`body:JSON.stringify(${JSON.stringify({ parameters })})`);
});

test('the written test sends more requests for a failure that comes by chance', async () => {
  const { source } = applicationTests([{ request, results: [failedWith(500), PASSED] }], true);
  expect(await runWritten(source, [200, 500])).toHaveLength(20);
});
