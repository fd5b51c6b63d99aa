import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { testWithLab } from 'aisbf-check/lab/vitest';
import OpenAI from 'openai';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { createBot } from '../../../examples/lab/src/bot.js';

const root = join(import.meta.dirname, '../../..');
const guide = readFileSync(join(root, 'docs/lab-in-tests.md'), 'utf8');
const rows = [...guide.matchAll(/^\| (.+?) \| `(await .+?)` \| (.+?) \|$/gm)].map(([, failure = '', code = '', gets = '']) => ({
  failure,
  code,
  gets,
}));

const test = testWithLab({
  cluster: join(root, 'examples/lab/aisbf-check.yaml'),
  config: join(root, 'examples/lab/aisbf'),
  nodeKind: process.env['AISBF_CHECK_REAL'] === '1' ? 'real' : 'fake',
  engine: 'native',
});

/** Runs code of the guide, in which these variables are defined. */
async function runShown(code: string, variables: Readonly<Record<string, unknown>>): Promise<void> {
  await compileFunction(`return (async () => { ${code} })();`, Object.keys(variables))(...Object.values(variables));
}

const blockWith = (text: string): string =>
  [...guide.matchAll(/```ts\n(.*?)```/gs)].find(([block]) => block.includes(text))?.[1] ?? expect.unreachable();

let chatCount = 0;

/** Each prompt is new, so no response comes from the cache. */
const newChat = () => ({ model: 'rotation/support', messages: [{ role: 'user' as const, content: `Hello ${++chatCount}` }] });

async function chat(openai: OpenAI, options?: OpenAI.RequestOptions): Promise<string | null | undefined> {
  return (await openai.chat.completions.create(newChat(), options)).choices[0]?.message.content;
}

async function finishReasonsOfStream(openai: OpenAI): Promise<readonly string[]> {
  const reasons: string[] = [];
  for await (const { choices } of await openai.chat.completions.create({ ...newChat(), stream: true }))
    if (choices[0]?.finish_reason) reasons.push(choices[0].finish_reason);
  return reasons;
}

async function statusesOfChats(openai: OpenAI, count: number): Promise<readonly unknown[]> {
  const statuses: unknown[] = [];
  for (let sent = 0; sent < count; sent++) {
    const error: unknown = await chat(openai).catch((error: unknown) => error);
    statuses.push(error instanceof OpenAI.APIError ? error.status : 200);
  }
  return statuses.toSorted();
}

async function expectSpare(openai: OpenAI, injectAgain: () => Promise<void>): Promise<void> {
  expect(await chat(openai)).toContain('hello from contoso');
  await injectAgain();
  await expect(finishReasonsOfStream(openai)).rejects.toMatchObject({ status: 429 });
}

/** The keys are the texts of the table's last column. */
const ASSERTIONS: Readonly<Record<string, typeof expectSpare>> = {
  'no response before its own timeout': (openai) =>
    expect(chat(openai, { timeout: 3000 })).rejects.toThrow(OpenAI.APIConnectionTimeoutError),
  "the spare's reply. The first stream gets 429 instead": expectSpare,
  'the same': expectSpare,
  'an error in the stream': (openai) =>
    expect(finishReasonsOfStream(openai)).rejects.toMatchObject({ status: undefined, message: expect.stringContaining('peer closed') }),
  '429': (openai) => expect(chat(openai)).rejects.toMatchObject({ status: 429 }),
  '403': (openai) => expect(chat(openai)).rejects.toMatchObject({ status: 403 }),
  async 'the reply, about 2 seconds late'(openai) {
    const start = performance.now();
    expect(await chat(openai)).toContain('hello from northwind');
    expect(performance.now() - start).toBeGreaterThan(2000);
  },
  '502 at random, for about 27 % of the requests': async (openai) =>
    expect(new Set(await statusesOfChats(openai, 50))).toEqual(new Set([200, 502])),
  'a stream that ends without an error, and without `finish_reason`': (openai) =>
    expect(finishReasonsOfStream(openai)).resolves.toEqual([]),
  '502 whenever the balancer picks that node': (openai) => expect(statusesOfChats(openai, 3)).resolves.toEqual([200, 200, 502]),
  "500, if the client has a user's token": (openai) => expect(chat(openai)).rejects.toMatchObject({ status: 500 }),
  async 'the reply, up to about a minute late'(openai) {
    const start = performance.now();
    expect(await chat(openai, { timeout: 120_000 })).toContain('hello from northwind');
    expect(performance.now() - start).toBeGreaterThan(5000);
  },
};

test('each row of the table has an assertion', () => {
  expect(rows.map(({ gets }) => gets).toSorted()).toEqual(Object.keys(ASSERTIONS).toSorted());
});

test.for(rows)('with $failure, a client that was already running gets $gets', async ({ code, gets }, { lab }) => {
  const openai = new OpenAI({ ...lab.clientOptions('helpbot'), maxRetries: 0 });
  expect(await chat(openai)).toContain('hello from northwind');
  expect(await finishReasonsOfStream(openai)).toEqual(['stop']);
  await runShown(code, { lab });
  await ASSERTIONS[gets]?.(openai, async () => {
    await lab.reset();
    await runShown(code, { lab });
  });
});

test("the guide's assertion on a request's body holds", async ({ lab }) => {
  await runShown(blockWith('toMatchObject'), { lab, expect, bot: createBot(lab.clientOptions('helpbot')) });
});

test("the guide's delay crosses the client's time-out, and a shorter one does not", async ({ lab }) => {
  const code = blockWith('parameters');
  await runShown(code, { lab, expect, OpenAI });
  await lab.reset();
  await expect(runShown(code.replace('12_000', '5000'), { lab, expect, OpenAI })).rejects.toThrow('instead of rejecting');
});

test('the cooldown after outage-provider-429 outlasts revert, and reset ends it', async ({ lab }) => {
  const openai = new OpenAI({ ...lab.clientOptions('helpbot'), maxRetries: 0 });
  await lab.inject('outage-provider-429', { on: 'northwind' });
  expect(await chat(openai)).toContain('hello from contoso');
  await lab.revert();
  expect(await chat(openai)).toContain('hello from contoso');
  await lab.reset();
  expect(await chat(openai)).toContain('hello from northwind');
});

test("the guide's code reads a file of rules", async ({ lab, onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), 'rules-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'replies.yaml'), '- text: From the file.\n');
  const code = blockWith("from 'yaml'").replaceAll(/^import .*$/gm, '');
  await runShown(code, { lab, parse, readFileSync: (path: string, encoding: 'utf8') => readFileSync(join(folder, path), encoding) });
  expect(await chat(new OpenAI(lab.clientOptions('helpbot')))).toBe('From the file.');
});
