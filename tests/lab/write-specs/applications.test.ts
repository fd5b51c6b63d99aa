import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startFakeAisbf } from 'fake-aisbf';
import { expect, test } from 'vitest';
import { endpointOf } from '../../../packages/lab/src/components/net/endpoint.js';
import { createHttpForwarder, sendError } from '../../../packages/lab/src/components/net/http-proxy.js';
import { inThisProcess, type Workspace } from '../../cli/command-line.js';
import { httpServer } from '../../runner/support/servers.js';
import { shown } from '../../support/shown.js';
import { aProject, FOLDER, labWords, PYTHON_APPLICATION, writtenFiles } from './project.js';

const SMOKE = `
import OpenAI from '${import.meta.resolve('openai')}';
const { completions } = new OpenAI().chat;
const tools = [{ type: 'function', function: { name: 'get_claim', parameters: { type: 'object' } } }];
const messages = [{ role: 'user', content: 'Where is claim 7?' }];
const { message } = (await completions.create({ model: 'rotation/claims', messages, tools, tool_choice: 'required' })).choices[0];
messages.push(message, { role: 'tool', tool_call_id: message.tool_calls[0].id, content: 'paid' });
await completions.create({ model: 'rotation/claims', messages, tools });
for await (const _ of await completions.create({ model: 'rotation/triage', messages: messages.slice(0, 1), stream: true }));
`;
const OWN_SPEC = '- { name: a greeting, as: desk, chat: { model: rotation/claims, prompt: Hi } }';

/** Runs the gate of the guide on a fake node, behind a balancer that blocks some clients. */
async function gate({ folder }: Workspace, blocked?: RegExp) {
  await using node = await startFakeAisbf({ config: join(folder, 'aisbf'), user: 'desk' });
  const forward = createHttpForwarder((response) => response.destroy());
  await using edge = await httpServer(({ headers }, response) => {
    if (blocked?.test(headers['user-agent'] ?? '')) sendError(response, 403, '<h1>403 Forbidden</h1>', { 'content-type': 'text/html' });
    else forward(response, { to: endpointOf(node.url) });
  });
  const env = { EDGE: edge.url, NODE: node.url, OPS_TOKEN: node.globalToken, DESK_TOKEN: node.clientOptions('desk').apiKey };
  return await inThisProcess(['gate', '--check', 'specs', '--allow', 'spends'], folder, env);
}

async function expectOnlyWrittenSpecsToNotice(project: Workspace, blocked: RegExp): Promise<void> {
  expect(await gate(project)).toMatchObject({ exitCode: 0 });
  expect(await gate(project, blocked)).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/balancer.*403/s) });
  await rm(join(project.folder, FOLDER), { recursive: true });
  await project.write('specs/own.yaml', OWN_SPEC);
  expect(await gate(project, blocked)).toMatchObject({ exitCode: 0 });
}

test("the guide's command writes the specs of an application in Node.js, which notice a balancer that blocks it", async () => {
  await using project = await aProject();
  await project.write('package.json', '{ "type": "module" }');
  await project.write('smoke.ts', SMOKE);
  const [, script = ''] = /sh -c '(.*)'/.exec(shown('docs/real-requests.md', '--write-specs')) ?? [];
  const { exitCode, stderr } = await project.run(...labWords('native'), '--', 'sh', '-c', script);
  expect(stderr).toContain('Wrote 3 specs to specs/app.');
  expect(stderr.match(/.*skipped.*/g)).toEqual([expect.stringContaining('rotation/claims replies to the tool, with get_claim')]);
  expect(exitCode).toBe(0);
  await expectOnlyWrittenSpecsToNotice(project, /^OpenAI\/JS/);
});

test('so do those of an application in Python, and a second lab writes the same bytes', async () => {
  await using project = await aProject();
  const write = () => project.run(...labWords('native'), '--', ...PYTHON_APPLICATION);
  expect(await write()).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('Wrote 2 specs') });
  const first = await writtenFiles(project);
  // A lab that read the written specs would not start now.
  await rm(join(project.folder, FOLDER, Object.keys(first).find((name) => name.endsWith('.curl')) ?? ''));
  expect(await write()).toMatchObject({ exitCode: 0 });
  expect(await writtenFiles(project)).toEqual(first);
  await expectOnlyWrittenSpecsToNotice(project, /^Python-urllib/);
});

test.each([
  ['a cluster file', ['--', 'true']],
  ['a command', ['--cluster', 'aisbf-check.yaml']],
])('--write-specs needs %s', async (_part, words) => {
  await using project = await aProject();
  const { exitCode, stderr } = await project.run('lab', '--write-specs', FOLDER, ...words);
  expect(stderr).toContain('Please add --cluster FILE, and a command after --.');
  expect(exitCode).toBe(64);
});
