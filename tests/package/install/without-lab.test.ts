// A user's path without a lab, from the tarballs. CI runs this file on Windows too, so it starts programs as `node PATH`, and uses no shell.
// It writes paths with `join`, as a user of each system types them. The tests are steps, and share one project.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { installLocked, packInto } from '../../support/tarballs.js';

const TOOL = 'node_modules/aisbf-check/bin/aisbf-check.js';
const VITEST = 'node_modules/vitest/vitest.mjs';
const CLUSTER = join('.', 'clusters', 'prod.yaml');
const BOT_SPECS = 'clusters/specs/bots/größe.yaml';

const fakeNodeSchema = z.object({ url: z.string(), globalToken: z.string() });

let project: string;
let fakeNode: z.infer<typeof fakeNodeSchema>;

const node = (...args: readonly string[]) =>
  execa(process.execPath, args, {
    cwd: project,
    env: {
      NO_COLOR: '1',
      GITHUB_ACTIONS: '',
      AISBF_CHECK_TOKEN: fakeNode?.globalToken,
      XDG_CACHE_HOME: join(project, '.cache'),
      // Vitest leaves its temporary files behind if a signal ends watch mode. It does not watch this folder.
      TMPDIR: join(project, 'node_modules'),
    },
    stdin: 'ignore',
    all: true,
    reject: false,
  });

/** Writes the line ends of Windows. */
async function write(file: string, text: string): Promise<void> {
  await mkdir(dirname(join(project, file)), { recursive: true });
  await writeFile(join(project, file), text.replaceAll('\n', '\r\n'));
}

const botSpec = (name: string, word: string): string => `- name: ${name}
  as: ops
  chat: { model: rotation/chat, prompt: Hello }
  expect: { content: { contains: ${word} } }
`;

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'aisbf-check my tests '));
  return () => rm(project, { recursive: true, force: true, maxRetries: 10 });
});

beforeAll(async () => {
  await write('package.json', JSON.stringify({ type: 'module', devDependencies: { vitest: '5', msw: '3' } }));
  await installLocked(project, ...Object.values(await packInto(project)));
  const fake = node('node_modules/fake-aisbf/bin/fake-aisbf.js', '--port', '0', '--json');
  for await (const line of createInterface(fake.stdout)) {
    fakeNode = fakeNodeSchema.parse(JSON.parse(line));
    break;
  }
  return async () => {
    fake.kill();
    await fake;
  };
});

test('init --suite writes the files, and names them with forward slashes', async () => {
  await mkdir(join(project, 'clusters'));
  const { all, exitCode } = await node(TOOL, 'init', CLUSTER, '--suite', '--from', fakeNode.url, '--routes', 'rotation/chat');
  expect(all).toContain('Wrote clusters/specs/cluster.yaml');
  expect(all).toContain('doctor --cluster clusters/prod.yaml');
  expect(exitCode).toBe(0);
});

test('the plugin runs the specs, and passes', async () => {
  await write(BOT_SPECS, botSpec('the bot greets', 'hello'));
  await write('clusters/specs/bots2.yaml', botSpec('the second bot greets', 'hello'));
  const { all, exitCode } = await node(VITEST, 'run', '--reporter=verbose');
  expect(all).toContain(`✓ ${BOT_SPECS} > the bot greets > on `);
  expect(all).toContain('✓ clusters/prod.yaml > ');
  expect(exitCode).toBe(0);
});

test('watch mode runs a spec file again when it is saved, or a file that it names', async () => {
  const watching = node(VITEST, '--watch', '--clearScreen=false', '--reporter=verbose', 'bots2');
  onTestFinished(async () => {
    watching.kill();
    await watching;
  });
  let output = '';
  watching.all.on('data', (chunk) => {
    output += chunk;
  });
  const nextRun = async (): Promise<string> => {
    await expect.poll(() => output, { timeout: 300_000 }).toMatch(/(Waiting|Watching) for file changes/);
    const ofRun = output;
    output = '';
    return ofRun;
  };
  await nextRun();
  await write('clusters/prompts/greeting.txt', 'repeat after me morning');
  await write(
    'clusters/specs/bots2.yaml',
    botSpec('the saved bot greets', 'morning').replace('Hello', '{ file: ../prompts/greeting.txt }'),
  );
  expect(await nextRun()).toContain('✓ clusters/specs/bots2.yaml > the saved bot greets > on ');
  await write('clusters/prompts/greeting.txt', 'repeat after me evening');
  expect(await nextRun()).toContain('× clusters/specs/bots2.yaml > the saved bot greets > on ');
});

test('the plugin fails at the line of a wrong spec, and prints a command that works', async () => {
  await write('clusters/specs/bots2.yaml', botSpec('the second bot greets', 'hello'));
  await write(BOT_SPECS, botSpec('the bot greets', 'goodbye'));
  const { all, exitCode } = await node(VITEST, 'run');
  expect(all).toContain(`${BOT_SPECS}:4:`);
  expect(exitCode).toBe(1);
  const command = /Full report: .*aisbf-check (.*)/.exec(all)?.[1] ?? '';
  expect(command).toMatch(/^judge reports\/[\w.-]+\.ndjson --cluster clusters\/prod\.yaml$/);
  expect(await node(TOOL, ...command.split(' '))).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('the bot greets') });
});

test('gate fails, and its record has the paths and the order of every system', async () => {
  const record = join('reports', 'gate.ndjson');
  const { stdout, exitCode } = await node(TOOL, 'gate', '--cluster', CLUSTER, '--allow', 'spends', '--record', record, '--json');
  expect(exitCode).toBe(1);
  expect(documentSchema.parse(JSON.parse(stdout)).record).toBe('reports/gate.ndjson');
  const [started = ''] = (await readFile(join(project, record), 'utf8')).split('\n');
  expect(JSON.parse(started).cluster).toMatchObject({
    file: 'clusters/prod.yaml',
    specs: expect.toSatisfy((specs: readonly { file: string }[]) => specs[0]?.file === BOT_SPECS),
  });
});

test('two nights continue one history', async () => {
  await rm(join(project, 'reports'), { recursive: true });
  for (const _night of [1, 2]) {
    const { all, exitCode } = await node(TOOL, 'nightly', '--cluster', CLUSTER, '--allow', 'spends');
    expect(all).toContain('page reports/report.html');
    expect(all).not.toMatch(/reports\\/);
    expect(exitCode).toBe(1);
  }
  expect((await node(TOOL, 'history')).stdout).toContain('seen in 2 runs');
});

test('msw serves the fake node without a port', async () => {
  await write(
    'client.js',
    `import { mockAisbf } from 'aisbf-check/fake/msw';
import { setupServer } from 'msw/node';
const node = await mockAisbf({ url: 'http://127.0.0.1:9009' });
setupServer(...node.handlers).listen({ onUnhandledFrame: 'error' });
const response = await fetch('http://127.0.0.1:9009/api/v1/chat/completions', {
  method: 'POST',
  headers: { Authorization: 'Bearer ' + node.globalToken, 'Content-Type': 'application/json' },
  body: JSON.stringify({ model: 'rotation/chat', messages: [{ role: 'user', content: 'Hello' }] }),
});
console.log((await response.json()).choices[0].message.content);
`,
  );
  expect(await node('client.js')).toMatchObject({ exitCode: 0, all: expect.stringContaining('hello from alpha') });
});
