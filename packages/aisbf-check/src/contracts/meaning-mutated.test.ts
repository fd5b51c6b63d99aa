import { describe, expect, it } from 'vitest';
import { jsonView, mutated, recorded, recordings, viewOf } from '../../testing/contracts/recordings.js';
import { contractFor } from './registry.js';

const contract = contractFor('aisbf-0.99', '0.99.87');

describe('a completion is rejected if one evaluated field is changed', () => {
  const completions = ['chat-direct', 'chat-rotations', 'chat-users'].flatMap((topic) =>
    recordings(topic)
      .filter(({ response, request }) => response.status === 200 && request.path.endsWith('/chat/completions'))
      .map((one) => [`${topic} ${one.id}`, one] as const),
  );

  it.each(completions)('%s', (_, one) => {
    const changes: readonly (readonly [readonly (string | number)[], unknown])[] = [
      [['id'], 7],
      [['object'], 7],
      [['created'], 'today'],
      [['model'], 7],
      [['choices'], []],
      [['choices'], undefined],
      [['choices', 0, 'message'], undefined],
      [['choices', 0, 'message', 'content'], 7],
      [['choices', 0, 'message', 'content'], ['s1']],
      [['choices', 0, 'message', 'role'], 'user'],
      [['usage', 'total_tokens'], '8'],
    ];
    expect(contract.chatSchema.safeParse(one.response.json).success).toBe(true);
    for (const [path, value] of changes) {
      const changed = mutated(one.response.json, path, value);
      expect(contract.chatSchema.safeParse(changed).success, path.join('.')).toBe(false);
      expect(contract.meaningOf(jsonView(200, changed)).code, path.join('.')).toBe('garbage');
    }
    expect(contract.meaningOf(jsonView(500, one.response.json)).code).toBe('garbage');
    expect(contract.meaningOf({ ...viewOf(one), body: '<html>', json: undefined }).code).toBe('garbage');
    expect(contract.meaningOf(jsonView(200, { ...Object(one.response.json), another: 'key' })).code).toBe('completed');
  });
});

describe('a completion without text', () => {
  const { response } = recorded('chat-direct', 'ollama');
  const withChoice = (message: object, reason = 'stop') =>
    mutated(response.json, ['choices', 0], { index: 0, message: { role: 'assistant', content: null, ...message }, finish_reason: reason });

  it.each<[string, object, string?]>([
    ['calls a tool', { tool_calls: [{ id: 'c', type: 'function', function: { name: 'f', arguments: '{}' } }] }, 'tool_calls'],
    ['is the thoughts of a reasoning model', { reasoning_content: 'The user wants' }],
    ['is a refusal', { refusal: 'I cannot help with that.' }],
    ['reached its limit while the model was thinking', {}, 'length'],
    ['was held back by a content filter', {}, 'content_filter'],
  ])('that %s is valid', (_, message, reason) => {
    expect(contract.meaningOf(jsonView(200, withChoice(message, reason)))).toMatchObject({ code: 'completed', text: '' });
  });

  it.each<[string, object]>([
    ['null', {}],
    ['empty', { content: '' }],
    ['white space', { content: '\n' }],
    ['an empty list', { content: [], tool_calls: [], refusal: null, reasoning_content: '' }],
  ])('whose content is %s, for no stated reason, is empty', (_, message) => {
    expect(contract.meaningOf(jsonView(200, withChoice(message)))).toMatchObject({ code: 'upstream-garbled', isEmpty: true });
  });

  it.each([
    ['all tokens that it may use', { completion_tokens: 64 }],
    ['tokens for reasoning', { completion_tokens: 9, completion_tokens_details: { reasoning_tokens: 9 } }],
  ])('that used %s is valid', (_, usage) => {
    expect(contract.meaningOf(jsonView(200, mutated(withChoice({}), ['usage'], usage))).code).toBe('completed');
  });

  it.each([
    ['is not counted', undefined],
    ['is counted in fractions', { prompt_tokens: 1.5, completion_tokens: 2, total_tokens: 3.5 }],
  ])('and whose usage %s', (_, usage) => {
    expect(contract.meaningOf(jsonView(200, mutated(response.json, ['usage'], usage))).code).toBe('completed');
  });
});

describe('a completion of a real provider', () => {
  const { response } = recorded('chat-direct', 'kilo');
  const stream = (...chunks: readonly object[]) => ({
    ...jsonView(200, undefined),
    contentType: 'text/event-stream',
    body: chunks.map((chunk) => `data: ${JSON.stringify(chunk)}\n\n`).join(''),
  });
  const chunk = (content: unknown, reason: string | null, more: object = {}) => ({
    id: 'c-1',
    object: 'chat.completion.chunk',
    created: 1,
    choices: [{ delta: { content }, finish_reason: reason }],
    ...more,
  });
  const parts = [
    { type: 'thinking', thinking: [{ type: 'text', text: 'One word.' }] },
    { type: 'text', text: 'ok' },
  ];

  it('may have a list of parts as its content, whose texts are joined', () => {
    const completion = mutated(response.json, ['choices', 0, 'message', 'content'], parts);
    expect(contract.meaningOf(jsonView(200, completion))).toMatchObject({ code: 'completed', text: 'ok' });
  });

  it.each(['id', 'object', 'created', 'model'])('may have no %s', (field) => {
    expect(contract.meaningOf(jsonView(200, mutated(response.json, [field], null))).code).toBe('completed');
  });

  it.each([
    ['has chunks named chat.completion', [chunk('ok', 'stop', { object: 'chat.completion' })]],
    ['has a finish reason and no [DONE]', [chunk('ok', null), chunk('', 'stop')]],
    ['has parts as its content', [chunk(parts, 'stop')]],
    ['gives each chunk its own id', [chunk('o', null), chunk('k', null, { id: 'c-2' }), chunk('', 'stop', { id: 'c-3' })]],
    ['repeats its finish reason', [chunk('o', 'stop'), chunk('k', 'stop'), chunk('', 'stop')]],
  ])('may be a stream that %s', (_, chunks) => {
    expect(contract.meaningOf(stream(...chunks))).toMatchObject({ code: 'completed', text: 'ok' });
    expect(contract.streamDefects(stream(...chunks).body, 'kilo')).toEqual([]);
  });

  it('is empty as a stream without text', () => {
    expect(contract.meaningOf(stream(chunk('', null), chunk('', 'stop')))).toMatchObject({ code: 'upstream-garbled', isEmpty: true });
  });
});

describe('a failure that is formatted as a completion', () => {
  const { response } = recorded('chat-all-fail', 'all-fail');

  it('is a failure even with status 200, as with notifyerrors', () => {
    expect(contract.meaningOf(jsonView(200, response.json))).toMatchObject({ code: 'all-providers-failed', reachedProvider: true });
    expect(contract.chatSchema.safeParse(response.json).success).toBe(false);
  });

  it('reached a provider if it quotes an error, although it counts no model as attempted', () => {
    const body = Object.assign({}, response.json, { attempted_count: 0 });
    expect(contract.meaningOf(jsonView(429, body)).reachedProvider).toBe(true);
  });

  it('reached no provider if every member was already in cooldown', () => {
    expect(contract.meaningOf(viewOf(recorded('chat-all-fail', 'all-in-cooldown'))).reachedProvider).toBe(false);
    expect(contract.meaningOf(viewOf(recorded('chat-failures', 'all-in-cooldown-stream'))).reachedProvider).toBe(false);
  });

  it('is not recognised without its marker', () => {
    expect(contract.meaningOf(jsonView(429, mutated(response.json, ['aisbf_error'], false))).code).toBe('garbage');
    expect(contract.meaningOf(jsonView(429, mutated(response.json, ['rotation_id']))).code).toBe('garbage');
  });
});

describe('streams', () => {
  const whole = viewOf(recorded('chat-streams', 'kilo'));
  const withBody = (change: (body: string) => string) => contract.meaningOf({ ...whole, body: change(whole.body) });

  it('are reassembled', () => {
    expect(contract.meaningOf(whole)).toMatchObject({ code: 'completed', text: expect.stringMatching(/^hello from s1 n=1/) });
  });

  it('may begin with the prompt filter result of Azure OpenAI', () => {
    const first = { id: '', object: '', created: 0, model: '', choices: [], prompt_filter_results: [{ prompt_index: 0 }] };
    expect(withBody((body) => `data: ${JSON.stringify(first)}\n\n${body}`)).toEqual(contract.meaningOf(whole));
  });

  it.each([
    ['without its end', (body: string) => body.replace('data: [DONE]', '').replace('"finish_reason": "stop"', '"finish_reason": null')],
    ['empty', () => ''],
    ['with a line that is not JSON', (body: string) => body.replace('data: {', 'data: {{')],
    ['with chunks that are none', (body: string) => body.replaceAll('"choices"', '"options"')],
    ['of an HTML page', () => '<html></html>'],
  ])('are malformed %s', (_, change) => {
    expect(withBody(change).code).toBe('garbage');
  });

  it('have failed if any line is an error', () => {
    const broken = withBody((body) => body.replace('data: [DONE]', 'data: {"error": "Kilo API streaming error (500): gone"}'));
    expect(broken).toMatchObject({ code: 'upstream-failed', reachedProvider: true });
    expect(withBody(() => 'data: {"error": "Kilo API streaming error (429): slower"}\n\n').code).toBe('upstream-rate-limited');
  });
});

describe('what a 503 means', () => {
  /* docs/internals/aisbf D4 */
  it.each([
    ['Provider temporarily unavailable', 'in-cooldown'],
    ["Provider 'a' is in failure cooldown for another 299s", 'in-cooldown'],
    ["Provider 'a' is disabled by a usage limit for another 5s", 'in-cooldown'],
    ["Provider 'a' is temporarily unavailable", 'in-cooldown'],
    ["Provider 'a' is manually disabled from the dashboard (re-enable it there)", 'manually-disabled'],
    ["Provider 'a' is in failure cooldown for another while", 'garbage'],
    ['Provider is on holiday', 'garbage'],
  ])('%s', (detail, code) => {
    expect(contract.meaningOf(jsonView(503, { detail }))).toMatchObject({ code, ...(code !== 'garbage' && { reachedProvider: false }) });
  });

  it('is a gateway error if the body is not from a node', () => {
    for (const status of [502, 503, 504]) {
      const html = { status, contentType: 'text/html', body: '<html><center>nginx</center></html>' };
      expect(contract.meaningOf(html).code).toBe('gateway-error');
    }
  });
});

describe('the three meanings of a 429', () => {
  /* docs/internals/aisbf D5 */
  it.each([
    [{ error: 'Too many requests', retry_after: 59 }, 'client-rate-limited', false],
    [{ detail: 'Error code: 429 - slow down' }, 'upstream-rate-limited', true],
    [{ detail: "Client error '429 Too Many Requests' for url 'http://x/api/generate'" }, 'upstream-rate-limited', true],
    [{ error: 'Daily request limit exceeded', limit: 1, current: 1, code: 'daily_limit_exceeded' }, 'tier-blocked', false],
    [{ error: 'Too many requests' }, 'garbage', false],
  ] as const)('%j', (json, code, reachedProvider) => {
    expect(contract.meaningOf(jsonView(429, json))).toMatchObject({ code, reachedProvider });
  });

  it('include the 500 that releases up to 0.99.87 return instead', () => {
    expect(contract.meaningOf(jsonView(500, { detail: 'Error code: 429 - slow down' })).code).toBe('upstream-rate-limited');
  });
});

describe('a bare 500', () => {
  const bare = { status: 500, contentType: 'text/plain; charset=utf-8', body: 'Internal Server Error' };

  it('is an internal error, which may have reached a provider only for a rotation', () => {
    expect(contract.meaningOf(bare, 'direct')).toMatchObject({ code: 'internal-error', reachedProvider: false });
    expect(contract.meaningOf(bare, 'rotation').reachedProvider).toBe(true);
    expect(contract.meaningOf(bare).reachedProvider).toBe(true);
  });

  it('is a provider failure if it has a detail, and malformed if its text is unknown', () => {
    expect(contract.meaningOf(jsonView(500, { detail: 'Connection error.' })).code).toBe('upstream-failed');
    expect(contract.meaningOf({ ...bare, body: 'oops' }).code).toBe('garbage');
    expect(contract.meaningOf({ ...bare, contentType: 'text/html' }).code).toBe('garbage');
  });
});

describe('responses that have no known format', () => {
  it.each([null, [], 7, 'text', {}, { choices: 'x' }, { error: {} }, { detail: null }])(
    '%j is never completed and never throws',
    (json) => {
      for (const status of [200, 204, 302, 400, 404, 418, 429, 500])
        expect(contract.meaningOf(jsonView(status, json)).code).not.toBe('completed');
    },
  );
});
