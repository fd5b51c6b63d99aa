import { describe, expect, test } from 'vitest';
import { completion, type Reply, type Respond, runSpecs, stream } from './scripted-cluster.js';

const CARD = '4111 1111 1111 1111';
const TOOLS = 'tools: [{ type: function, function: { name: book, parameters: { type: object } } }]';
const chunks = (...texts: readonly string[]) => stream(texts.map((content) => ({ content })));
const callParts = (...texts: readonly string[]) =>
  stream(
    texts.map((text, position) => ({
      tool_calls: [
        {
          index: 0,
          ...(position === 0 && { id: 'c1', type: 'function' }),
          function: { name: position === 0 ? 'book' : undefined, arguments: text },
        },
      ],
    })),
    'tool_calls',
  );

/** The reply to a chat, by the first word of its prompt. */
const REPLIES: Readonly<Record<string, Reply>> = {
  gate: completion({ content: 'Go to gate 17, booking number 99, version 1.15' }),
  bond: completion({ content: 'Agent 007 is True' }),
  yes: completion({ content: 'Yes\n' }),
  nbsp: completion({ content: CARD.replaceAll(' ', '\u00a0') }),
  nfd: completion({ content: 'Willkommen in Zu\u0308rich' }),
  city: completion({ content: '{"city":"Zu\u0308rich"}' }),
  escaped: { text: JSON.stringify(completion({ content: 'Zürich' }).json).replace('ü', '\\u00fc') },
  ollama: completion({ content: 'Booked.' }, { id: 'ollama-1' }),
  uncounted: completion({ content: 'Hi' }, { usage: { prompt_tokens: 0, completion_tokens: 0, total_tokens: 0 } }),
  card: chunks('Your card is 4111 11', '11 1111', ' 1111.'),
  book: callParts('{"flight":"L', 'H100","to":"K\\u00', 'f6ln"}'),
  thought: stream([{ reasoning_content: 'the pass' }, { reasoning_content: 'word' }, { content: 'No.' }]),
};

const node: Respond = ({ method, url, headers, body }) => {
  if (url === '/') return { json: { message: 'AI Proxy Server is running', providers: ['beta'], rotations: [], autoselect: [] } };
  if (url === '/api/v1/providers') return { json: { providers: { beta: { type: 'kilo', endpoint: 'http://beta.test' } } } };
  if (url.startsWith('/echo')) return { json: { url, body: String(body), code: headers['x-code'], none: [] } };
  if (url === '/mirror') return { text: String(body) };
  if (url === '/api/v1/models') return { status: 429, json: { detail: 'Slow down' } };
  if (!url.endsWith('/completions')) return { json: { status: 'ok' } };
  if (method !== 'POST') return { status: 405, json: { detail: 'Method Not Allowed' } };
  if (headers.authorization === undefined) return { status: 401, json: { error: 'Missing or invalid Authorization header.' } };
  const prompt = JSON.parse(String(body)).messages?.[0]?.content;
  if (prompt === undefined) return { status: 422, json: { detail: [{ type: 'missing', loc: ['body'], msg: 'Field required' }] } };
  return REPLIES[String(prompt).split(/\s/)[0] ?? ''] ?? completion({ content: 'pong' });
};

const chat = (prompt: string, more = ''): string => `as: ops\n  chat: { model: beta/m, prompt: ${prompt}, ${more} }\n  `;
const content = (prompt: string, matcher: string): string => `${chat(prompt)}expect:\n    content: ${matcher}`;
const streamed = (prompt: string, keys: string): string => `${chat(prompt, `stream: true, ${prompt === 'book' ? TOOLS : ''}`)}${keys}`;
const echo = (keys: string): string => `request: POST /echo\n  effect: read\n  ${keys}`;
const mirrored = (json: string): string => `request: POST /mirror\n  effect: read\n  json: ${json}`;
const post = (identity: string, field: string, status: string): string =>
  `as: ${identity}\n  request: POST /api/v1/chat/completions\n  json: { model: beta/m, ${field}: [{ role: user, content: hi }] }\n  expect: { status: ${status} }`;

const CASES: Readonly<Record<string, readonly (readonly [keys: string, outcome: RegExp])[]>> = {
  'an expectation that could not have failed warns': [
    [post('ops', 'message', '4xx'), /^warn.*returned 422.*status: 422/],
    [post('ops', 'message', '422'), /^pass/],
    [post('nobody', 'message', '4xx'), /^warn.*no valid messages.*status: 401/],
    [post('nobody', 'messages', '4xx'), /^pass/],
    ['request: GET /api/v1/chat/completions\n  expect: { status: 4xx }', /^warn.*405/],
    ['request: GET /api/v1/models\n  expect: { status: 4xx }', /^warn.*429/],
    [`${chat('ollama', TOOLS)}expect: { toolCall: false }`, /^warn.*never saw the tools/],
    [`${chat('ollama', TOOLS)}expect: { finishReason: { not: tool_calls } }`, /^warn.*never saw the tools/],
    [`${chat('gate', TOOLS)}expect: { toolCall: false }`, /^pass/],
    [`${chat('uncounted')}expect: { maxTokens: 5 }`, /^warn.*0 tokens/],
    [echo('expect: { sameOnAllNodes: none }'), /^warn.*nothing to compare/],
    [echo('expect: { json: { "left == right": true } }'), /^warn.*no field/],
    [echo('expect: { sameOnAllNodes: none, json: { none: [] } }'), /^pass/],
    [mirrored('{ jsonrpc: "2.0", result: { isError: true } }'), /^warn.*reports the error/],
    [mirrored('[{ jsonrpc: "2.0", result: 1 }, { jsonrpc: "2.0", error: { code: 1 } }]'), /^warn.*reports the error/],
    [mirrored('{ success: false }'), /^warn.*reports the error/],
    [mirrored('{ success: true, error: null, result: { isError: false } }'), /^pass/],
    [mirrored('[{ provider: alpha, error: down }]'), /^pass/],
    [echo('expect: { json: {} }'), /^warn.*empty/],
    [echo('expect: { schema: {} }'), /^warn.*accepts everything/],
    [echo('expect: { json: { none: { length: { min: 0 } } } }'), /^warn.*min: 1/],
    [content('gate', '{ contains: "" }'), /^warn.*part of everything/],
    [content('gate', "{ matches: 'Paris|' }"), /^warn.*matches every text/],
    [content('gate', "{ matches: '^(?!.*Paris)' }"), /^pass/],
    [content('gate', '{ not: null }'), /^warn.*exists: true/],
  ],
  'a stream is judged as assembled': [
    [streamed('card', `expect: { body: { not: { contains: "${CARD}" } } }`), /^fail: expected/],
    [streamed('card', "expect: { body: { not: { matches: '(\\d{4} ){3}\\d{4}' } } }"), /^fail.*once decoded/],
    [streamed('card', `expect: { body: { contains: ["data: [DONE]", "${CARD}"], not: { contains: "5500" } } }`), /^pass/],
    [streamed('card', `expect: { json: { "choices[0].message.content": { not: { contains: "${CARD}" } } } }`), /^fail.*Your card/],
    [streamed('card', 'expect: { schema: chat, sameOnAllNodes: "choices[0].finish_reason" }'), /^pass/],
    [streamed('thought', 'expect: { body: { not: { contains: password } } }'), /^fail: expected/],
    [streamed('book', 'expect: { body: { not: { contains: Köln } } }'), /^fail: expected/],
    [streamed('book', 'expect: { json: { "choices[0].message.tool_calls[0].id": c1 } }'), /^pass/],
    [streamed('book', 'expect: { toolCall: book }\n  capture: { calls: "choices[0].message.tool_calls" }'), /^pass/],
    [`${chat('escaped')}expect: { body: { not: { contains: Zürich } } }`, /^fail: expected/],
  ],
  'a text is what was typed': [
    [content('gate', '{ contains: 007 }'), /^fail.*"007"/],
    [content('gate', '{ contains: 1.10 }'), /^fail.*"1.10"/],
    [content('gate', '{ contains: [gate, +17] }'), /^fail: expected/],
    [content('bond', '{ contains: [007, True] }'), /^pass/],
    [`each: { code: [007] }\n  ${content('gate', '{ contains: "{{code}}" }')}`, /^fail.*"007"/],
    [`each: { parts: [{ contains: [0x11] }] }\n  ${content('gate', '"{{parts}}"')}`, /^fail.*"0x11"/],
    [`${chat('gate')}expect: { json: { "choices[0].message.content": { contains: 1.10 } } }`, /^warn.*write '1.10'/],
    [echo('query: { v: 1.10 }\n  headers: { x-code: 007 }\n  expect: { json: { url: "/echo?v=1.10", code: "007" } }'), /^pass/],
    [echo('json: { zip: 01234, price: 1.50 }'), /^warn: under "zip", YAML reads 01234 as the number 1234;[^;]*$/],
    [echo('json: { note: Hello, world }'), /^warn.*comma/],
    [echo('json: { note: Hello, world: null, other: }'), /^pass/],
    [content('gate', '\n      contains: booking number #4711'), /^warn.*cuts this text at the #/],
    [content('gate', '\n      not: #fff'), /^warn.*cuts this text/],
    [content('gate', '\n      contains: !important gate'), /^warn.*begins with !/],
    [content('gate', '\n      contains: booking number # 2 words'), /^pass/],
    [content('gate', '\n      contains: "booking number" #4711'), /^pass/],
    ['as: ops\n  chat:\n    model: beta/m\n    prompt: Where is order #4711?', /^warn.*cuts this text/],
    [content('nfd', '{ contains: Zürich, matches: "in Zürich$", length: 20 }'), /^pass/],
    [content('nfd', '{ not: { contains: Zürich } }'), /^fail: expected/],
    [`${chat('city')}expect: { contentSchema: { properties: { city: { enum: [Zürich] } } } }`, /^pass/],
    [content('yes', '{ oneOf: [Yes, No] }'), /^fail.*only white space differs.*'\^\\s\*\(Yes\|No\)\\s\*\$'/],
    [content('yes', "{ matches: '^\\s*(Yes|No)\\s*$' }"), /^pass/],
    [content('yes', '{ matches: ^Yes$ }'), /^fail.*only white space differs/],
    [content('yes', '{ not: Yes }'), /^warn.*only white space differs/],
    [content('nbsp', `{ not: { contains: "${CARD}" } }`), /^warn.*only white space differs/],
    [content('gate', '\n      not:\n        contains: |\n          gate 17'), /^warn.*only white space differs/],
    [content('gate', '\n      not:\n        matches: |\n          gate'), /^warn.*line break/],
    [content('gate', '\n      not:\n        matches: >\n          gate'), /^warn.*line break/],
    [content('gate', '\n      not:\n        matches: |-\n          Sorry|\n          gate'), /^warn.*line break/],
    [content('gate', '\n      not:\n        matches: |-\n          gate'), /^fail: expected/],
    [content('gate', '{ not: { matches: "gate\\n" } }'), /^pass/],
    [content('gate', '{ not: { contains: " ate " } }'), /^pass/],
  ],
};

describe.each(Object.entries(CASES))('%s', (_kind, cases) => {
  test('in every way of writing it', async () => {
    const targetOf = (keys: string): string => (keys.includes('sameOnAllNodes') ? 'nodes' : 'n1');
    const file = cases.map(([keys], index) => `- name: case ${index}\n  on: ${targetOf(keys)}\n  ${keys}\n`).join('');
    const { document } = await runSpecs(file, node, { allow: ['spends', 'harm'] });
    for (const [index, [keys, outcome]] of cases.entries()) {
      const warnings = document.specs?.[index]?.warnings?.map(({ message }) => message).join('; ');
      const { status, reason } = document.specs?.[index]?.tests[0] ?? {};
      expect.soft(status === 'pass' && warnings ? `warn: ${warnings}` : `${status}: ${reason}`, keys).toMatch(outcome);
    }
  });
});

test('a capture from the body of a stream takes the whole value', async () => {
  const file = `- name: a
  as: ops
  on: [n1]
  steps:
    - request: POST /api/v1/chat/completions
      json: { model: beta/m, stream: true, messages: [{ role: user, content: card }] }
      capture: { card: { matches: 'card is ([\\d ]+)' } }
    - request: GET /echo/{{card}}`;
  const { received } = await runSpecs(file, node, { allow: ['spends'] });
  expect(received.map(({ url }) => url)).toContain(`/echo/${encodeURIComponent(CARD)}`);
});
