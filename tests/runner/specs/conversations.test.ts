import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { exportRecord } from '../../../packages/aisbf-check/src/cli/export/export-record.js';
import { publicWords } from '../../../packages/aisbf-check/src/cli/export/public-words.js';
import { assessmentFor } from '../../../packages/aisbf-check/src/privacy/assessment-for.js';
import { allureCase } from '../../../packages/aisbf-check/src/report/allure/allure-case.js';
import { htmlReporter } from '../../../packages/aisbf-check/src/report/html/page.js';
import { specsSection } from '../../../packages/aisbf-check/src/report/html/specs.js';
import { completion, type Reply, type Respond, runSpecs, stream } from './scripted-cluster.js';

const chatSchema = z.looseObject({ stream: z.boolean().optional(), messages: z.array(z.looseObject({ role: z.string() })) });
type Chat = z.output<typeof chatSchema>;

interface ModelReply {
  readonly text?: string;
  readonly calls?: readonly (readonly [id: string, name: string, args?: string])[];
}

function replyTo(chat: Chat, { text, calls }: ModelReply): Reply {
  const toolCalls = calls?.map(([id, name, args = '{}'], index) => ({
    index,
    id,
    signature: `of ${id}`,
    type: 'function',
    function: { name, arguments: args },
  }));
  if (!chat.stream) return completion({ content: text ?? null, tool_calls: toolCalls });
  return stream([...(text?.match(/.{1,4}/g) ?? []).map((content) => ({ content })), { tool_calls: toolCalls }]);
}

const TOOLS = '[{ type: function, function: { name: get_order } }, { type: function, function: { name: refund } }]';

/** Runs a conversation on one node, whose model gives these replies in turn. */
async function run(first: string, later: readonly string[], replies: readonly ModelReply[]) {
  const chats: Chat[] = [];
  const respond: Respond = ({ method, body }) => {
    if (method === 'GET') return { json: {} };
    const chat = chatSchema.parse(JSON.parse(String(body)));
    if (!String(body).includes('Erika')) return replyTo(chat, { text: 'ok' });
    chats.push(chat);
    return replyTo(chat, replies[chat.messages.filter(({ role }) => role === 'assistant').length] ?? {});
  };
  const opening = `chat: { model: alpha/m, prompt: I am Erika, tools: ${TOOLS}, ${first} }, forceStream: true, headers: { x-app: shop }`;
  const file = `- name: order\n  as: ops\n  steps:\n${[opening, ...later].map((step) => `    - { ${step} }`).join('\n')}`;
  return { ...(await runSpecs(file, respond, { nodeIds: ['n1'], allow: ['spends'] })), chats };
}

const SHIPPED = 'chat: { toolResults: { get_order: { status: shipped }, refund: refused } }, expect: { content: { contains: shipped } }';
const LOOK_UP: ModelReply = { text: 'Let me look.', calls: [['c1', 'get_order', '{"id":4711}']] };

describe.each([false, true])('with stream: %s', (isStream) => {
  test("a turn sends the model's own reply, a result for each call, and the settings of the chat before", async () => {
    const calls = [['c1', 'get_order'] as const, ['c2', 'get_order'] as const];
    const { chats, received, exitCode } = await run(
      `stream: ${isStream}, tool_choice: required, temperature: 0`,
      [SHIPPED, 'chat: { reply: When?, temperature: 1 }'],
      [{ text: 'Let me look.', calls }, { text: 'It has shipped.' }, { text: 'Today.' }],
    );
    expect(exitCode).toBe(0);
    expect(chats).toMatchObject([{ tool_choice: 'required' }, { temperature: 0 }, { temperature: 1 }]);
    expect(chats[1]).not.toHaveProperty('tool_choice');
    expect(chats[2]).toMatchObject({ model: 'alpha/m', stream: isStream, tools: chats[0]?.['tools'] });
    expect(chats[2]?.messages).toMatchObject([
      { role: 'user', content: 'I am Erika' },
      {
        role: 'assistant',
        content: 'Let me look.',
        tool_calls: calls.map(([id, name]) => ({ id, signature: `of ${id}`, function: { name } })),
      },
      ...calls.map(([id]) => ({ role: 'tool', tool_call_id: id, content: '{"status":"shipped"}' })),
      { role: 'assistant', content: 'It has shipped.' },
      { role: 'user', content: expect.stringMatching(/^When\?/) },
    ]);
    expect(received.findLast(({ body }) => body.includes('When?'))?.headers['x-app']).toBe('shop');
  });

  test.each(['sk-proj-Zq81MadeUpForThisTest55aaBBccDDee', 'token-of-alice'])(
    'the model gets back %s, which no output has',
    async (secret) => {
      const first = { text: `Use ${secret}.`, calls: [['c1', 'get_order', `{"api_key":"${secret}"}`] as const] };
      const { chats, exitCode, document, view } = await run(`stream: ${isStream}`, [SHIPPED], [first, { text: `shipped ${secret}` }]);
      expect(exitCode).toBe(0);
      expect(chats[1]?.messages.slice(1)).toMatchObject([
        { content: first.text, tool_calls: [{ id: 'c1', function: { arguments: first.calls[0]?.[2] } }] },
        { tool_call_id: 'c1' },
      ]);
      expect(JSON.stringify([document, view.record, String(specsSection(view, document, true))])).not.toMatch(/Zq81|adeU|token-of-/);
    },
  );
});

test.each<[string, ModelReply, string]>([
  [
    'toolResults: { refund: done }',
    LOOK_UP,
    'expected a call of refund and of no other tool, because toolResults has no other result, got a call of get_order',
  ],
  ['reply: When?', LOOK_UP, 'expected no tool call, because the next turn has no toolResults, got a call of get_order'],
  ['toolResults: { refund: done }', { text: 'No.' }, 'expected a call of refund, whose result the next turn sends, got text: "No."'],
])('%s is not sent after %j', async (keys, reply, reason) => {
  const { results, chats, findings } = await run('', [`chat: { ${keys} }`], [reply]);
  expect(results).toMatchObject([{ status: 'fail', reason, data: { line: 5 } }]);
  expect(chats.filter(({ messages }) => messages.length > 1)).toEqual([]);
  expect(findings).toHaveLength(1);
});

test.each([
  ['steps: [{ chat: { reply: Hi } }]', 'continues an earlier chat, and there is none'],
  ['chat: { model: a/m, toolResults: { f: 1 } }', 'continues an earlier chat, and there is none'],
  ['chat: { model: a/m, prompt: Hi }, cleanup: [{ chat: { reply: Bye } }]', 'a cleanup cannot continue a chat'],
  ['steps: [{ chat: { model: a/m, prompt: Hi } }, { chat: { reply: So, prompt: Hi } }]', 'begins a conversation'],
  ['steps: [{ chat: { model: a/m, prompt: Hi } }, { chat: { toolResults: {} } }]', 'must not be empty'],
  ['steps: [{ chat: { model: a/m, prompt: Hi } }, { chat: { tool_results: { f: 1 } } }]', 'did you mean toolResults?'],
  ['steps: [{ chat: { model: a/m, prompt: Hi }, expect: { refused: true } }, { chat: { reply: So } }]', 'has no reply to continue from'],
])('%s is refused', async (keys, words) => {
  await expect(runSpecs(`- { name: s, as: ops, ${keys} }`, () => ({}))).rejects.toMatchObject({
    problems: [{ message: expect.stringContaining(words) }],
  });
});

const PRIVATE = 'chat: { toolResults: { get_order: Zeppelin } }, expect: { content: { contains: shipped } }';

test('the page and Allure show each turn, and mark the one that failed', async () => {
  const { view, document } = await run('', [PRIVATE, 'chat: { reply: When? }'], [LOOK_UP, { text: 'It is <b>lost</b>.' }]);
  const [steps] = view.cases.map((judged) => allureCase(judged, { view, checks: allChecks, causes: new Map() })?.steps);
  expect(steps?.filter(({ name }) => name.startsWith('turn'))).toEqual([
    { name: 'turn 1: [user] I am Erika [assistant] Let me look. [tool call] get_order({"id":4711})', status: 'passed' },
    { name: 'turn 2: [tool result] get_order: Zeppelin [assistant] It is <b>lost</b>.', status: 'failed' },
  ]);
  expect(String(specsSection(view, document, false))).toMatch(/✓ turn 1.*I am Erika.*✗ turn 2 failed.*Zeppelin.*It is &lt;b&gt;lost/s);
});

describe('the page of a single chat that failed', () => {
  const MESSAGES = [
    { role: 'system', content: 'Reply in JSON.\nBe <brief>.' },
    { role: 'assistant', tool_calls: [{ id: 'c1', type: 'function', function: { name: 'get_order', arguments: '{"id":4711}' } }] },
    { role: 'tool', tool_call_id: 'c1', content: '{"state":"lost"}' },
    {
      role: 'user',
      content: [
        { type: 'image_url', image_url: { url: 'data:image/png;base64,AAAA' } },
        { type: 'text', text: 'I am Erika' },
      ],
    },
  ];

  async function pageAfter(isStream: boolean, reply: Reply): Promise<string> {
    const chat = { model: 'alpha/m', messages: MESSAGES, stream: isStream };
    const spec = { name: 'order', as: 'ops', forceStream: true, chat, expect: { content: { contains: 'shipped' } } };
    const respond: Respond = ({ method, body }) => {
      if (method === 'GET') return { json: {} };
      return String(body).includes('Erika') ? reply : replyTo(chatSchema.parse(JSON.parse(String(body))), { text: 'ok' });
    };
    const result = await runSpecs(JSON.stringify([spec]), respond, { nodeIds: ['n1'], allow: ['spends'] });
    const page = await htmlReporter.render(
      { view: result.view, document: result.document, causes: result.causes },
      { color: false, all: false },
    );
    return page.replaceAll('&quot;', '"');
  }

  test.each([false, true])('shows each message as text, and a JSON reply without escapes (stream: %s)', async (isStream) => {
    const page = await pageAfter(isStream, replyTo({ stream: isStream, messages: [] }, { text: '{"state": "<b>lost</b> $&"}' }));
    const reply = '{"state": "&lt;b&gt;lost&lt;/b&gt; $&amp;"}';
    const messages = [
      '<dt>system</dt><dd>Reply in JSON.\nBe &lt;brief&gt;.</dd>',
      '<dt>tool call</dt><dd>get_order({"id":4711})</dd>',
      '<dt>tool result</dt><dd>get_order: {"state":"lost"}</dd>',
      '<dt>user</dt><dd>[image_url]\nI am Erika</dd>',
      `<dt>assistant</dt><dd>${reply}</dd>`,
    ];
    expect(page).toContain(`<li><dl>${messages.join('')}</dl></li>`);
    expect(page).toContain(`<dt>received</dt><dd>text: ${reply}</dd>`);
    expect(page).not.toContain('\\"state\\": ');
    expect(page.includes('with alpha/m, streamed')).toBe(isStream);
  });

  test('does not show one reply in place of another with the same beginning', async () => {
    const specOf = (name: string) => ({ name, as: 'ops', chat: { model: 'alpha/m', prompt: name }, expect: { content: 'shipped' } });
    const respond: Respond = ({ method, body }) => {
      const name = /Erika|Fritz/.exec(String(body))?.[0];
      return method === 'GET' ? { json: {} } : completion({ content: name ? `{"note": "${'x'.repeat(300)}", "end": "to ${name}"}` : 'ok' });
    };
    const { view, document } = await runSpecs(JSON.stringify(['Erika', 'Fritz'].map(specOf)), respond, {
      nodeIds: ['n1'],
      allow: ['spends'],
    });
    expect(String(specsSection(view, document, false)).match(/to (Erika|Fritz)/g)).toEqual(['to Erika', 'to Fritz']);
  });

  test('shows the start of a stream that broke, and its error', async () => {
    const { headers = {}, text = '' } = stream([{ content: 'It is ' }, { content: 'on its' }], null);
    const page = await pageAfter(true, { headers, text: text.replace('[DONE]', '{"error":"the provider hung up"}') });
    expect(page).toContain('<dt>assistant</dt><dd>It is on its</dd><dt>response</dt><dd>status 200: the provider hung up</dd>');
  });

  test('shows an error by its text', async () => {
    const page = await pageAfter(false, { status: 400, json: { detail: 'The field "tools" is missing' } });
    expect(page).toContain('<dt>response</dt><dd>status 400: The field "tools" is missing</dd>');
  });
});

test('the page shows a conversation that passed', async () => {
  const { view, document } = await run('', [PRIVATE], [LOOK_UP, { text: 'It has shipped.' }]);
  expect(String(specsSection(view, document, false))).toMatch(/✓ turn 1.*✓ turn 2.*It has shipped\./s);
});

test.each<[string, ModelReply[]]>([
  ['a wrong reply', [LOOK_UP, { text: 'Erika, it is lost.' }]],
  ['a call without a result', [{ text: 'Let me look.', calls: [['c1', 'refund', '{"id":4711}']] }]],
])('after %s, no service and no export gets a text of the conversation', async (_name, replies) => {
  const failed = await run('', [PRIVATE, 'chat: { reply: Montgolfier }'], replies);
  const { view, document } = assessmentFor('service', failed);
  const exported = exportRecord(failed.view.record, allChecks, { words: publicWords(), name: 'ticket.ndjson', now: new Date() });
  expect(document.findings.map(({ id }) => id)).toEqual(failed.findings.map(({ id }) => id));
  expect(exported.hasSameFindings).toBe(true);
  expect(JSON.stringify([document, view.record, view.cases, exported.text])).not.toMatch(
    /Erika|Zeppelin|Montgolfier|me look|\W4711\W|is lost/,
  );
});
