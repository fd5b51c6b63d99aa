import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { curlCommandFor } from '../../../packages/aisbf-check/src/diagnose/phrases/curl.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { runAndReplay } from '../../support/live-and-replay.js';

const lab = await startLab({ engine: 'native', nodes: 1, identities: ['ops', 'admin'], routes: ['direct-beta'] });
afterAll(() => lab.stop());

const model = 'autoselect/coding-default';
const PATH = '/api/v1/chat/completions';
const user = (content: unknown) => ({ role: 'user', content });
const assistant = { role: 'assistant', content: 'Yes.' };
const toolRound = [
  { role: 'assistant', content: null, tool_calls: [{ id: 'c', type: 'function', function: { name: 'find', arguments: '{}' } }] },
  { role: 'tool', tool_call_id: 'c', content: '{}' },
];
const conversation = (system: string, last = 'c') => [
  { role: 'system', content: system },
  user('a'),
  assistant,
  user('b'),
  assistant,
  user(last),
];

const selectionPrompts = async (since = 0) =>
  (await lab.upstreams.requests('gamma'))
    .filter(({ at }) => at >= since)
    .map(({ body }) => JSON.stringify(body ?? ''))
    .filter((body) => body.includes('<aisbf_current_task>'));

const applicationAsks = (messages: readonly object[]) =>
  send(`${lab.node('aisbf-1').url}${PATH}`, { token: lab.token('ops'), json: { model, messages } });

/** Returns the printed command for the chat of the run. */
async function run(keys: object): Promise<string> {
  const cluster = join(lab.internals.watchdog.dir, 'own-choice.yaml');
  writeFileSync(cluster, JSON.stringify({ ...pick(parse(lab.clusterFile), ['nodes', 'identities']), limits: { observeMs: 0 }, ...keys }));
  const checks = allChecks.filter(({ id }) => id === ('specs' in keys ? 'specs' : 'route-matrix'));
  const { view } = await runAndReplay({ cluster, env: lab.env, checks, allow: ['spends'] });
  const chat = view.record.observations
    .map(({ question }) => question)
    .findLast((one) => one.kind === 'http' && one.chat !== undefined && JSON.stringify([one.body, one.rawBody]).includes('coding-default'));
  return (chat?.kind === 'http' && curlCommandFor(chat, view.ctx.cluster)) || expect.unreachable();
}

const spec = (keys: object) => ({ specs: [{ name: 's', as: 'ops', ...keys }] });

test.each<[string, readonly object[], object?]>([
  ['a short text', [user('short')]],
  ['a text that only just fits', [user('x'.repeat(790))]],
  [
    'long parts',
    [
      user([
        { type: 'text', text: 'y'.repeat(900) },
        { type: 'text', text: 'z' },
      ]),
    ],
  ],
  ['six messages', conversation('Be brief.')],
  ['a question before many tool calls', [user('tools'), ...toolRound, ...toolRound, ...toolRound]],
  ['a stream', [user('stream')], spec({ forceStream: true, chat: { model, prompt: 'stream', stream: true } })],
  [
    'a body as text',
    [user('raw')],
    spec({
      request: `POST ${PATH}`,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ model, messages: [user('raw')] }),
    }),
  ],
  ["a route's prompt", [user('route')], { routes: [{ id: 'r', model, identities: ['ops'], expect: { prompt: 'route' } }] }],
])(
  'with %s, two runs, a printed command and an application each get their own choice',
  async (_, messages, keys = spec({ chat: { model, messages } })) => {
    const since = Date.now();
    await run(keys);
    const command = await run(keys);
    expect(command).not.toContain('\uFEFF');
    await execa('sh', ['-c', command], { env: lab.env });
    await applicationAsks(messages);
    const prompts = await selectionPrompts(since);
    expect(prompts).toHaveLength(4);
    expect(prompts.join()).not.toContain('Previous model selection');
  },
);

test("an application's own earlier choice does reach the selection model", async () => {
  for (const last of ['first', 'second']) await applicationAsks(conversation('Be kind.', last));
  expect((await selectionPrompts()).at(-1)).toContain('Previous model selection');
});
