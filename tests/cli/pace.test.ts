// tests/diagnosis/simulated/pace.test.ts measures the pace on a virtual clock. These tests show it through the commands, and end before a minute has passed.
import { startFakeAisbf } from 'aisbf-check/fake';
import { range } from 'es-toolkit';
import { expect, test } from 'vitest';
import { aWorkspace, inChildProcess, inThisProcess } from './command-line.js';
import { inTerminal } from './terminal.js';
import { startTinyNode, TINY_TOKEN, type TinyNode } from './tiny-node.js';

const CTRL_C = '\x03';
const CHAT_PATH = '/api/v1/chat/completions';
const COMPLETION = {
  id: 'c1',
  object: 'chat.completion',
  created: 1,
  model: 'm',
  choices: [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content: 'Hello.' } }],
  usage: { prompt_tokens: 1, completion_tokens: 1, total_tokens: 2 },
};

const startNode = () => startTinyNode({ pages: { [CHAT_PATH]: COMPLETION } });

const chatsAt = ({ requests }: TinyNode) => requests.filter((request) => request === `POST ${CHAT_PATH}`).length;

const fileOf = (url: string, specCount: number, chatsPerMinute?: unknown, model = 'p/m') =>
  JSON.stringify({
    nodes: [url],
    identities: [{ id: 'ops', kind: 'global', token: `\${TINY_TOKEN}` }],
    allow: ['spends'],
    limits: { chatsPerMinute, observeMs: 0 },
    specs: range(specCount).map((nth) => ({ name: `question ${nth}`, as: 'ops', chat: { model, prompt: `Question ${nth}` } })),
  });

test('a gate says why it waits, warns of a time-out that is too short, and sends no chat beyond the pace', async () => {
  await using place = await aWorkspace(inChildProcess);
  await using node = await startNode();
  await place.write('aisbf-check.yaml', fileOf(node.url, 4, 2));
  const terminal = inTerminal(place.folder, { TINY_TOKEN }, ['gate', '--check', 'specs', '--timeout', '55s'], 'report');
  await terminal.until('waiting for limits.chatsPerMinute: the run sends p at most 2 chats a minute');
  await terminal.until('The waits take about 1 minute in all. If your providers have 10 chats a minute to spare');
  expect(terminal.shown()).toContain('Warning: The run may not fit into its time-out of 55 s, because it may wait 1 minute');
  expect(chatsAt(node)).toBe(2);
  terminal.press(CTRL_C);
  expect(await terminal.ended).not.toBe(0);
  expect(chatsAt(node)).toBe(2);
});

test('the runs of one watch share their pace', async () => {
  await using place = await aWorkspace(inChildProcess);
  await using node = await startNode();
  await place.write('aisbf-check.yaml', fileOf(node.url, 2, 5));
  const terminal = inTerminal(place.folder, { TINY_TOKEN }, ['watch', '--every', '1s', '--check', 'specs'], 'changes');
  await terminal.until('waiting for limits.chatsPerMinute');
  expect(chatsAt(node)).toBe(5);
  terminal.press(CTRL_C);
  expect(await terminal.ended).toBe(0);
});

test('a fake node has no pace', async () => {
  await using place = await aWorkspace();
  await using node = await startFakeAisbf();
  await place.write('aisbf-check.yaml', fileOf(node.url, 4, 1, 'alpha/chat-model'));
  const ran = await inThisProcess(['gate', '--check', 'specs', '--timeout', '55s'], place.folder, { TINY_TOKEN: node.globalToken });
  expect(ran.exitCode, ran.stdout).toBe(0);
  expect(`${ran.stdout}${ran.stderr}`).not.toContain('chatsPerMinute');
});

test.each([
  [undefined, 100, /waits +about 2 minutes, at 40 chats a minute for each provider \(limits\.chatsPerMinute\)/],
  [{ p: 10 }, 25, /waits +about 2 minutes, at 10 chats a minute/],
  [undefined, 30, /^(?!.*waits)/s],
])('with the pace %o, the plan of %i specs gives the wait', async (pace, specCount, line) => {
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', fileOf('http://127.0.0.1:1', specCount, pace));
  expect((await place.run('gate', '--quick', '--plan')).stdout).toMatch(line);
});

test.each([0, 1.5, 'many', { p: 0 }])('the pace %o is refused', async (pace) => {
  await using place = await aWorkspace();
  await place.write('aisbf-check.yaml', fileOf('http://127.0.0.1:1', 1, pace));
  expect(await place.run('gate', '--plan')).toMatchObject({ exitCode: 78, stderr: expect.stringContaining('limits.chatsPerMinute') });
});
