import { execa } from 'execa';
import { expect, test } from 'vitest';
import { repeatCommand } from '../../../packages/aisbf-check/src/report/repeat.js';
import { completion, runSpecs } from './scripted-cluster.js';

test('a request reaches every node with its method, headers, query and body', async () => {
  const { received, exitCode } = await runSpecs(
    `- name: put
  as: probe
  request: PUT /things/{{username}}?a=1
  query: { b: "x y&z" }
  headers: { X-Node: "{{node}}" }
  json: { list: [1, two] }`,
    () => ({}),
    { allow: ['mutates'] },
  );
  expect(exitCode).toBe(0);
  expect(received.map(({ node, headers }) => [node, headers['x-node']])).toEqual(['n1', 'n2', 'n3'].map((id) => [id, id]));
  expect(received[0]).toMatchObject({
    method: 'PUT',
    url: '/things/probe?a=1&b=x+y%26z',
    headers: { authorization: 'Bearer token-of-probe' },
  });
  expect(String(received[0]?.body)).toBe('{"list":[1,"two"]}');
});

test.each([
  ['multipart: { note: "line 1\\nit\'s \\\\ 100%" }', 'multipart/form-data'],
  ['form: { a: "b c", d: "é" }', 'application/x-www-form-urlencoded'],
  ['body: "plain\\r\\ntext"', 'text/plain'],
])('%s is sent with its content type, and the printed curl sends the same', async (body, type) => {
  const spec = `- { name: post, on: [n1], request: POST /a/b/c, effect: read, ${body} }`;
  const { received, view } = await runSpecs(spec, () => ({}));
  await execa('sh', ['-c', view.cases.map((judged) => repeatCommand(judged, view)).join()]);
  const [sent, repeated] = received.map(({ headers, body: bytes }) => ({ type: headers['content-type'] ?? '', bytes }));
  expect(sent?.type).toContain(type);
  const read = async (request: typeof sent) => {
    const response = new Response(request?.bytes, { headers: { 'content-type': request?.type ?? '' } });
    return type === 'text/plain' ? response.text() : [...(await response.formData())];
  };
  expect(await read(repeated)).toEqual(await read(sent));
});

test.each([
  ['{}', { status: 404, json: { detail: 'Not Found' } }, 'expected status 2xx, got 404: Not Found'],
  ['{ status: 4xx }', {}, 'expected status 4xx, got 200'],
  ['{ headers: { ETag: v1 } }', {}, 'expected header etag to be "v1", got no such header'],
  ['{ headers: { x-count: { max: 2 } } }', { headers: { 'x-count': '3' } }, 'expected header x-count to be at most 2, got 3'],
  ['{ json: { "length(data)": 2 } }', { json: { data: [1] } }, 'expected length(data) to be 2, got 1'],
  [
    '{ json: { dta: { not: { contains: x } } } }',
    { json: { data: ['x'] } },
    'expected dta not to contain "x", got no field dta (did you mean data?)',
  ],
  ['{ json: { a: 1 } }', { text: '<html>', headers: { 'content-type': 'text/html' } }, 'got a body that is not JSON (text/html, 6 bytes)'],
  ['{ body: { matches: "^ok$" } }', { text: 'no' }, 'expected the body to match /^ok$/, got "no"'],
  ['{ schema: { type: object, required: [id] } }', { json: {} }, "lacks the required property 'id'"],
  ['{ schema: models }', { json: {} }, 'expected a body that fits the schema models'],
  ['{ sameOnAllNodes: typo }', { json: { version: 1 } }, 'expected a value of typo to compare, got no field typo'],
])('expect: %s fails with both sides and its line', async (expectation, reply, reason) => {
  const { results, findings, exitCode } = await runSpecs(`- name: read\n  request: GET /x\n  expect: ${expectation}`, () => reply);
  expect(results[0]).toMatchObject({
    status: 'fail',
    reason: expect.stringContaining(reason),
    data: { line: expectation === '{}' ? 2 : 3 },
  });
  expect(findings).toEqual([{ id: 'spec-fails', severity: 'error', title: 'Spec "read" fails', suspects: ['read'] }]);
  expect(exitCode).toBe(1);
});

test('a captured value stays data in a path, a header, a body and an expectation', async () => {
  const id = "../a b?c#d'\r\n.*";
  const { received, exitCode } = await runSpecs(
    `- name: capture
  on: [n1]
  steps:
    - { request: GET /first, capture: { id: id, size: size } }
    - request: POST /things/{{id}}/x
      effect: read
      headers: { x-id: "{{id}}" }
      json: { size: "{{size}}", text: "of {{id}}" }
      expect: { json: { id: { matches: "^{{id}}$" }, "length(items[?id=='{{id}}'])": 1 } }`,
    () => ({ json: { id, size: 7, items: [{ id }, { id: 'other' }] } }),
  );
  expect(exitCode).toBe(0);
  expect(received[1]).toMatchObject({ url: `/things/${encodeURIComponent(id)}/x`, headers: { 'x-id': "../a b?c#d'%0D%0A.*" } });
  expect(JSON.parse(String(received[1]?.body))).toEqual({ size: 7, text: `of ${id}` });
});

test.each(['a-long-session/value', 'k9z'])('the secret capture %s is sent on, and is in no output', async (value) => {
  const { received, document, view } = await runSpecs(
    `- name: secret
  on: [n1]
  steps:
    - { request: GET /first, capture: { pass: { json: word, secret: true } } }
    - { request: "GET /next/{{pass}}", headers: { Authorization: "Bearer {{pass}}" }, expect: { status: 418 } }`,
    ({ url, headers }) => ({ json: url === '/first' ? { word: value } : { sent: headers.authorization } }),
  );
  expect(received[1]).toMatchObject({ url: `/next/${encodeURIComponent(value)}`, headers: { authorization: `Bearer ${value}` } });
  expect(document.exitCode).toBe(1);
  const outputs = JSON.stringify([document, view.record, view.cases]);
  expect([value, encodeURIComponent(value)].filter((form) => outputs.includes(form))).toEqual([]);
});

test('within polls until the step passes, and gives the time of each node', async () => {
  const polls = new Map<string, number>();
  const { results, received } = await runSpecs(
    '- { name: ready, request: GET /ready, within: 60s, expect: { json: { ready: true } } }',
    ({ node }) => {
      polls.set(node, (polls.get(node) ?? 0) + 1);
      return { json: { ready: node !== 'n2' || polls.get(node) === 2 } };
    },
  );
  expect(results.map(({ status }) => status)).toEqual(['pass', 'pass', 'pass']);
  expect(received.map(({ node }) => node).toSorted()).toEqual(['n1', 'n2', 'n2', 'n3']);
  expect(results[1]?.data['convergedAfterMs']).toEqual({ n2: expect.any(Number) });
});

test('within fails when the time has run out', async () => {
  const { results } = await runSpecs(
    '- { name: ready, request: GET /ready, within: 100ms, expect: { json: { ready: true } } }',
    () => ({}),
  );
  expect(results[0]).toMatchObject({ status: 'fail', reason: 'expected ready to be true, got no field ready (still after 0.1 s)' });
});

test('each chat has its own marker unless the spec allows the cache, and only its own token limit', async () => {
  const specFile = `- { name: fresh, as: ops, chat: { model: alpha/m, prompt: hello } }
- { name: cached, as: ops, cache: allow, chat: { model: alpha/m, prompt: cached, max_tokens: 5 } }`;
  const { received, exitCode } = await runSpecs(specFile, () => completion({ content: 'hi' }), { allow: ['spends'] });
  const bodies = received.map(({ body }) => JSON.parse(String(body)));
  const prompts = bodies.map(({ messages }) => messages[0].content);
  expect(exitCode).toBe(0);
  expect(new Set(prompts.filter((prompt) => /^hello\s+$/.test(prompt))).size).toBe(3);
  expect(prompts.filter((prompt) => prompt === 'cached')).toHaveLength(3);
  expect(bodies.map(({ max_tokens }) => max_tokens).toSorted()).toEqual([5, 5, 5, undefined, undefined, undefined]);
});

const call = (name: string, args: string) => ({ content: null, tool_calls: [{ function: { name, arguments: args } }] });

test.each([
  ['toolCall: { name: get_order }', completion({ content: 'No.' }), 'fail', 'expected a call of get_order, got text: "No."'],
  ['toolCall: { name: get_order, arguments: { id: 7 } }', completion(call('get_order', '{"id":8}')), 'fail', 'to be 7, got 8 in {"id":8}'],
  ['toolCall: { name: get_order, arguments: { id: 7 } }', completion(call('get_order', '{"id":7}')), 'pass', ''],
  ['contentSchema: { type: object }', completion({ content: 'Sure!' }), 'fail', 'expected JSON content, got text: "Sure!"'],
  ['finishReason: length', completion({ content: 'a' }), 'fail', 'expected the finish reason to be "length", got "stop"'],
  ['servedBy: [beta]', completion({ content: 'a' }), 'fail', 'got a route that may also reach alpha'],
  ['maxTokens: 5', completion({ content: 'a' }, { usage: { total_tokens: 6 } }), 'fail', 'expected at most 5 tokens, got 6'],
  ['maxTokens: 5', completion({ content: 'a' }), 'unknown', 'the response reports no usage'],
  ['refused: true', completion({ content: 'a' }), 'fail', 'expected a refusal, got 200 with a chat reply'],
  ['status: 200', completion({ content: '' }), 'fail', 'expected a chat reply, got 200'],
])('a chat with %s', async (expectation, reply, status, reason) => {
  const spec = `- { name: chat, as: ops, chat: { model: alpha/m, prompt: hi }, expect: { ${expectation} } }`;
  const { results, exitCode } = await runSpecs(spec, () => reply, { allow: ['spends'] });
  expect(results[0]).toMatchObject({ status, reason: expect.stringContaining(reason) });
  expect(exitCode).toBe({ pass: 0, fail: 1, unknown: 2 }[status]);
});

test('passes makes no more attempts than it needs, and marks a test that failed once as flaky', async () => {
  const attempts = new Map<string, number>();
  const { results } = await runSpecs(
    '- { name: chat, as: ops, passes: 2 of 3, chat: { model: alpha/m, prompt: hi }, expect: { content: yes } }',
    ({ node }) => {
      attempts.set(node, (attempts.get(node) ?? 0) + 1);
      return completion({ content: node === 'n1' || (node === 'n2' && attempts.get(node) !== 1) ? 'yes' : 'no' });
    },
    { allow: ['spends'], disambiguate: false },
  );
  expect(Object.fromEntries(attempts)).toEqual({ n1: 2, n2: 3, n3: 2 });
  expect(results.map(({ status, flaky }) => [status, flaky])).toEqual([
    ['pass', undefined],
    ['pass', true],
    ['fail', undefined],
  ]);
});

test('servedBy fails for the fallback of an autoselect, which no chat has used', async () => {
  const rotation = (provider: string) => ({ model_name: 'r', models: [{ name: 'm', provider_id: provider, weight: 1 }] });
  const listings: Record<string, object> = {
    '/health': { status: 'ok' },
    '/api/rotations': { private: rotation('alpha'), spare: rotation('gamma') },
    '/api/autoselect': { auto: { model_name: 'auto', fallback: 'spare', available_models: [{ model_id: 'private' }] } },
  };
  const { results } = await runSpecs(
    '- { name: private, as: ops, on: [n1], chat: { model: "autoselect:auto", prompt: hi }, expect: { servedBy: [alpha] } }',
    ({ method, url }) => (method === 'GET' ? { json: listings[url] } : completion({ content: 'hi' })),
    { allow: ['spends'] },
  );
  expect(results).toMatchObject([{ status: 'fail', reason: expect.stringContaining('may also reach gamma') }]);
});
