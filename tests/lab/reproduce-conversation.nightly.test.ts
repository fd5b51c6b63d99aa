import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { replayFault } from '../../packages/lab/src/faults/replay-fault.js';
import { send } from '../../packages/lab/src/support/send.js';
import { cacheBypass, labFrom } from '../../packages/lab/src/uses/reproduce/index.js';
import { aWorkspace, type Workspace } from '../cli/command-line.js';
import { inWorkspace } from './in-workspace.js';

const QUESTIONS = ['My name is Ada, and I have a question about my parcel.', 'Where is it?', 'And when?'];
const HOURS = 'When do you open?';

const messagesUpTo = (turn: number, reply: (index: number) => string, suffix = '') =>
  QUESTIONS.slice(0, turn).flatMap((question, index) => [
    ...(index === 0 ? [] : [{ role: 'assistant', content: reply(index) }]),
    { role: 'user', content: question + suffix },
  ]);

const specs = [
  {
    name: 'conversation',
    as: 'ops',
    steps: [1, 2, 3].map((turn) => ({
      chat: { model: 'beta/chat-model', messages: messagesUpTo(turn, (index) => `{{reply${index}}}`) },
      ...(turn < 3 && { capture: { [`reply${turn}`]: 'choices[0].message.content' } }),
    })),
  },
  { name: 'hours', as: 'ops', chat: { model: 'beta/chat-model', prompt: HOURS, stream: true }, expect: { content: { contains: 'nine' } } },
];

async function recordFailure(workspace: Workspace, spec: string): Promise<void> {
  await using lab = await startLab({ nodes: 3, engine: 'native' });
  await lab.upstreams.script([
    { when: { contains: 'And when?' }, status: 400, text: 'The conversation is too long.' },
    { when: { contains: HOURS }, text: 'At nine.' },
  ]);
  const kind = { method: 'POST', path: '/api/v1/chat/completions', token: 'ops', model: 'beta/chat-model', contains: HOURS };
  const requests = lab.spec.nodes.map(({ id }) => ({ kind: { ...kind, node: id, stream: true as const }, turns: [0, null, null, null] }));
  await lab.inject(replayFault({ responses: [{ status: 200, text: 'No idea.', isFromProvider: true }], requests }));
  const { nodes, entry, identities } = parse(lab.clusterFile);
  await workspace.write('aisbf-check.yaml', stringify({ nodes, entry, identities, specs, allow: ['spends'] }));
  const { exitCode, stdout, stderr } = await workspace.runWith(lab.env, 'gate', '--spec', spec, '--record', 'run.ndjson');
  expect(exitCode, stdout + stderr).toBe(1);
}

test('only the third turn of a conversation fails again', async () => {
  await using workspace = await aWorkspace(inWorkspace);
  await recordFailure(workspace, 'conversation');
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson', '--engine', 'native', '--out', 'repro');
  expect(stdout, stderr).toMatch(/^REPLAYED .*from turn 3 of the conversation on/s);
  expect(stdout).toMatch(/6 of 6 requests to the balancer failed: .*\(spec "conversation", step 3\)/);

  await using lab = await startLab({ ...(await labFrom(join(workspace.folder, 'repro'))), engine: 'native' });
  const { baseURL, apiKey } = lab.clientOptions('ops');
  const statuses: number[] = [];
  for (const turn of [1, 2, 1, 2, 3]) {
    const json = { model: 'beta/chat-model', messages: messagesUpTo(turn, () => 'I see.', cacheBypass()) };
    statuses.push((await send(`${baseURL}/chat/completions`, { token: apiKey, json })).status);
  }
  expect(statuses).toEqual([200, 200, 200, 200, 500]);
});

test('streams are wrong at the recorded share', async () => {
  await using workspace = await aWorkspace(inWorkspace);
  await recordFailure(workspace, 'hours');
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson', '--engine', 'native', '--out', 'repro', '--json');
  const events = (await readFile(join(workspace.folder, 'run.ndjson'), 'utf8')).split('\n');
  const streams = events.filter((line) => line.includes('"observed"') && line.includes(HOURS) && line.includes('event-stream'));
  const wrong = streams.filter((line) => line.includes('idea'));
  const [{ sent, failed }] = JSON.parse(stdout).application;
  expect(Math.abs(failed / sent - wrong.length / streams.length), stderr).toBeLessThan(0.15);
});
