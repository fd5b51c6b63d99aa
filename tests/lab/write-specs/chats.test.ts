import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { startLabOf } from '../../../packages/lab/src/api/start-lab.js';
import { loadClusterOption } from '../../../packages/lab/src/commands/lab-cluster-option.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { writeLabClusterFile } from '../../../packages/lab/src/team-files/cluster-file/lab-cluster-file.js';
import { writeSpecsOfCommand } from '../../../packages/lab/src/uses/write-specs/write-specs.js';
import { inThisProcess } from '../../cli/command-line.js';
import { aProject, FOLDER, writtenFiles } from './project.js';

const project = await aProject();
const inProject = (path: string): string => join(project.folder, path);
const cluster = inProject('aisbf-check.yaml');
const load = (writeSpecs: string) => loadClusterOption(cluster, { writeSpecs }, () => undefined);
const lab = await startLabOf(await load(inProject(FOLDER)), { cluster, config: inProject('aisbf'), engine: 'native' });
afterAll(async () => {
  await lab.stop();
  await project[Symbol.asyncDispose]();
});
beforeEach(async () => {
  await rm(inProject('specs'), { recursive: true, force: true });
  await lab.reset();
});

const user = (content: string) => ({ role: 'user', content });
const AGENT = { 'user-agent': 'Desk/1.0' };

const chat = (fields: object, { as = 'desk', headers = {}, path = 'chat/completions' } = {}) =>
  send(`${lab.balancer.url}/api/u/${as}/${path}`, {
    token: lab.token(as),
    headers: { ...AGENT, ...headers },
    json: { model: 'rotation/triage', messages: [user('Hi.')], ...fields },
  });

async function write(application: () => Promise<unknown>, { endsWith = 0, folder = inProject(FOLDER) } = {}) {
  const lines: string[] = [];
  const options = { lab, userFile: await load(folder), folder, log: (line: string) => lines.push(line) };
  const exitCode = await writeSpecsOfCommand(() => application().then(() => endsWith), options);
  const files = await writtenFiles(project).catch(() => ({}));
  return { exitCode, log: lines.join('\n'), files, text: Object.values(files).join('\n') };
}

test('the files hold no address, token or numbered reply of the lab, and no credential', async () => {
  const { port } = new URL(lab.balancer.url);
  const { text } = await write(async () => {
    const reply = JSON.parse((await chat({})).text).choices[0].message;
    const content = `See ${lab.node('osl-1').url}, ${encodeURIComponent(`localhost:${port}`)} and ${lab.token('ops')} on port 80.`;
    const headers = { 'x-caller': btoa(lab.token('desk')), referer: lab.balancer.url };
    await chat({ model: 'rotation/claims', messages: [user('Hi.'), reply, user(content)], api_key: 'k-7f3a91c2' }, { headers });
  });
  expect(text).toContain('"See http://removed.invalid, removed.invalid and REMOVED on port 80."');
  expect(text).toContain('"content": "Hello."');
  expect(text).not.toMatch(/x-caller|referer|k-7f3a91c2/);
});

test('only a chat that the lab completed gets a spec, and the others are named', async () => {
  await lab.upstreams.script([{ when: { contains: 'Break' }, text: 'One two three.', breakAfterChunks: 1 }]);
  const { exitCode, log, text } = await write(async () => {
    await chat({});
    await chat({ model: 'rotation/retired' });
    await chat({}, { as: 'guest' });
    await chat({}, { path: 'responses' });
    await chat({ model: 'rotation/claims', stream: true, messages: [user('Break off.')] });
  });
  expect(log).toMatch(/No spec for a chat with rotation\/retired as desk .*--config/);
  expect(log).toMatch(/No spec for a chat with rotation\/triage as guest .*its role/);
  expect(log).toContain('No spec for POST /api/u/desk/responses');
  expect(log).toContain('No spec for a chat with rotation/claims as desk (status 200): the reply is truncated');
  expect(text.match(/- name:/g)).toHaveLength(1);
  expect(exitCode).toBe(0);
});

test('a stream gets its spec although the application hangs up before the end', async () => {
  await lab.upstreams.script([{ text: 'One two three.', chunkDelayMs: 50 }]);
  const { text } = await write(async () => {
    const { baseURL, apiKey } = lab.clientOptions('desk');
    const headers = { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' };
    const body = JSON.stringify({ model: 'rotation/triage', stream: true, messages: [user('Hi.')] });
    await (await fetch(`${baseURL}/chat/completions`, { method: 'POST', headers, body })).body?.cancel();
  });
  expect(text).toContain('streams a reply');
});

test.each([
  ['the lab', 'get_claim', true],
  ["the application's own example", 'get_example', false],
])('a turn with a tool call of %s', async (_source, name, isSkipped) => {
  const tools = [{ type: 'function', function: { name: 'get_claim' } }];
  const call = { role: 'assistant', tool_calls: [{ id: 'call_1', type: 'function', function: { name, arguments: '{}' } }] };
  const { text } = await write(async () => {
    await chat({ tools, tool_choice: 'required', stream: true });
    await chat({ tools, messages: [user('Hi.'), call, { role: 'tool', tool_call_id: 'call_1', content: 'paid' }] });
  });
  expect(text.match(/- name:/g)).toHaveLength(2);
  expect(text.includes('skip:')).toBe(isSkipped);
});

test('a command that fails, or sends no chat of its own, changes nothing and does not exit with 0', async () => {
  const { files } = await write(() => chat({}));
  expect(await write(() => chat({ model: 'rotation/claims' }), { endsWith: 3 })).toMatchObject({ exitCode: 3, files });
  const copy = await writeLabClusterFile(lab, await load(inProject(FOLDER)));
  const gate = async () => {
    const { stdout } = await inThisProcess(['gate', '--cluster', copy, '--check', 'specs'], project.folder, lab.env);
    expect(stdout).toContain('Declared tests: 2 of 2 passed');
  };
  expect(await write(gate)).toMatchObject({ exitCode: 1, files, log: expect.stringContaining('may have called another address') });
});

test('a chat that no spec can hold is named, and not written', async () => {
  const { log, text } = await write(async () => {
    await chat({});
    await chat({ model: 'rotation/claims', temperature: '0.5' });
  });
  expect(log).toMatch(/No spec "rotation\/claims .*temperature/);
  expect(text).not.toContain('claims');
});

test('a kind gets its longest request that a spec can hold, and keeps its spec if none fits', async () => {
  const tooLarge = () => chat({ messages: [user('word '.repeat(820_000))] });
  const { files, text } = await write(() => Promise.all([chat({}), tooLarge()]));
  expect(text).toContain('"Hi."');
  const next = await write(() => Promise.all([tooLarge(), chat({ model: 'rotation/claims' })]));
  expect(next).toMatchObject({ files, log: expect.stringMatching(/No spec "rotation\/triage .*4 MB/) });
});

test("the application's secrets reach no file and no log line, and a link that needs one gives a skipped spec", async () => {
  const key = `sk-proj-${'Zx81Qw7Lm2Vb9Nc4'.repeat(2)}`;
  const picture = { type: 'image_url', image_url: { url: 'https://files.example/a.png?sig=Zx81Qw7L' } };
  const { text, log } = await write(async () => {
    for (const content of [`Use ${key} to log in.`, 'Write a title.'])
      await chat({ messages: [{ role: 'system', content }, user('Hi.')], metadata: { key } }, { path: 'chat/completions?sig=Zx81Qw7L' });
    await chat({ messages: [{ role: 'user', content: [picture] }] }, { headers: { 'user-agent': `Desk/1.0 ${key}` } });
  });
  expect(text + log).not.toContain('Zx81Qw7L');
  expect(log).toContain('system prompt "Use REMOVED to log in."');
  expect(log).toMatch(/rotation-triage-[\w-]+\.json has REMOVED in place of a secret, at messages\[0\]\.content\.$/m);
  expect(log).toMatch(/with image_url .*, skipped because the lab removed the secret of its link/);
  expect(text.match(/skip:/g)).toHaveLength(1);
});

test.each([
  [{}, false],
  [{ response_format: { type: 'json_object' } }, true],
])('a command that fails after a chat with %j is told of --script', async (fields, namesField) => {
  const { log } = await write(() => chat(fields), { endsWith: 1 });
  expect(log).toContain('--script FILE');
  expect(log.includes('response_format')).toBe(namesField);
});

test('a spec that the team has moved is not written a second time', async () => {
  const { files } = await write(() => chat({}));
  for (const name of Object.keys(files)) await rename(inProject(`${FOLDER}/${name}`), inProject(`specs/${name}`));
  const { exitCode, log, text } = await write(() => chat({}));
  expect({ exitCode, log, text }).toEqual({ exitCode: 0, log: expect.stringContaining('Kept your spec'), text: '' });
});

test('the lab says so if the cluster file does not name the folder', async () => {
  const advice = 'Please add elsewhere/ to the list "specs"';
  expect((await write(() => chat({}), { folder: inProject('elsewhere') })).log).toContain(advice);
  expect((await write(() => chat({}))).log).not.toContain('Please add');
});
