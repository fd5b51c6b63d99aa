import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { startFakeAisbf } from '../../../packages/fake-aisbf/src/index.js';
import { chatText } from '../../support/openai-client.js';

const bin = fileURLToPath(new URL('../../../packages/fake-aisbf/bin/fake-aisbf.js', import.meta.url));
const startedSchema = z.object({ url: z.string(), globalToken: z.string(), models: z.array(z.string()) });

/** This folder is the home, the temporary and the working directory, so a test can see that nothing was written. */
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'fake-aisbf-cli-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const command = (...words: readonly string[]) =>
  execa(process.execPath, [bin, ...words], {
    cwd: folder,
    env: { PATH: process.env['PATH'], HOME: folder, TMPDIR: folder },
    extendEnv: false,
    reject: false,
    timeout: 60_000,
  });

/** Starts a node, runs `work`, and then interrupts the node as Ctrl-C does. */
async function whileRunning(words: readonly string[], last: string, work: (output: string) => Promise<void>) {
  const child = command('--port', '0', ...words);
  let output = '';
  child.stdout.on('data', (piece) => (output += String(piece)));
  try {
    await expect.poll(() => output).toContain(last);
    await work(output);
  } finally {
    child.kill('SIGINT');
  }
  return child;
}

test('prints a working curl command, and exits cleanly on Ctrl-C', async () => {
  const { exitCode, stderr } = await whileRunning([], 'Ctrl-C', async (output) => {
    const curl = output.slice(output.indexOf('curl'), output.indexOf('Ctrl-C'));
    const { stdout } = await execa('sh', ['-c', curl]);
    expect(JSON.parse(stdout)).toMatchObject({ choices: [{ message: { content: 'hello from alpha n=1 model=chat-model' } }] });
  });
  expect(exitCode).toBe(0);
  expect(stderr.split('\n')).toEqual([
    expect.stringMatching(/^alpha receives \{"model":"chat-model","messages":\[\{"role":"user","content":"Hello"\}\]/),
    'POST /api/v1/chat/completions 200',
  ]);
  expect(await readdir(folder)).toEqual([]);
});

test('accepts --json, --model, --behave and --no-cache', async () => {
  const words = ['--json', '--model', 'rotation/support', '--behave', 'same-text:Yes', '--behave', 'alpha=400', '--no-cache'];
  const { exitCode } = await whileRunning(words, '}', async (output) => {
    const { url, globalToken, models } = startedSchema.parse(JSON.parse(output));
    expect(models).toContain('rotation/support');
    const response = await fetch(`${url}/api/v1/chat/completions`, {
      method: 'POST',
      headers: { authorization: `Bearer ${globalToken}`, 'content-type': 'application/json' },
      body: JSON.stringify({ model: 'rotation/support', messages: [] }),
    });
    expect(await response.json()).toMatchObject({ id: 'chatcmpl-beta-1', choices: [{ message: { content: 'Yes' } }] });
  });
  expect(exitCode).toBe(0);
});

async function aFile(name: string, content: string | Uint8Array): Promise<string> {
  const own = await mkdtemp(join(tmpdir(), 'fake-aisbf-file-'));
  onTestFinished(() => rm(own, { recursive: true, force: true }));
  await writeFile(join(own, name), content);
  return join(own, name);
}

describe("a team's files and user", () => {
  const config = fileURLToPath(new URL('../../../examples/lab/aisbf', import.meta.url));
  const userSchema = z.object({ name: z.string(), token: z.string() });
  const usersSchema = startedSchema.extend({ user: userSchema, admin: userSchema });

  test.each(['helpbot', 'alice'])('--user %s calls a rotation of --config, and gets the reply of --script', async (name) => {
    const script = await aFile('script.json', '[{ "when": { "provider": "northwind" }, "text": "Five years." }]');
    const { exitCode } = await whileRunning(['--json', '--config', config, '--user', name, '--script', script], '\n', async (output) => {
      const { url, user, admin } = usersSchema.parse(JSON.parse(output));
      expect([user.name, admin.name]).toEqual(['alice', name]);
      expect(await chatText({ baseURL: `${url}/api/u/${name}`, apiKey: admin.token }, 'rotation/support')).toBe('Five years.');
    });
    expect(exitCode).toBe(0);
  });

  test('the text names the administrator and the token', () =>
    whileRunning(['--user', 'helpbot'], 'Ctrl-C', async (output) => {
      expect(output).toContain('administrator  helpbot, below /api/u/helpbot/\n  admin token    admin-token\n');
    }));

  test('without --user, the JSON has no administrator', () =>
    whileRunning(['--json'], '\n', async (output) => {
      expect(Object.keys(JSON.parse(output))).toEqual(['url', 'globalToken', 'models', 'user']);
    }));
});

const SAVED_ON_WINDOWS = '\uFEFF[\r\n  { "text": "Grüße" }\r\n]\r\n';

test.each([
  ['UTF-8', Buffer.from(SAVED_ON_WINDOWS)],
  ['little-endian UTF-16', Buffer.from(SAVED_ON_WINDOWS, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(SAVED_ON_WINDOWS, 'utf16le').swap16()],
])('--script reads %s with a byte order mark', async (_, content) => {
  await whileRunning(['--json', '--script', await aFile('script.json', content)], '\n', async (output) => {
    const { url, globalToken } = startedSchema.parse(JSON.parse(output));
    expect(await chatText({ baseURL: `${url}/api/v1`, apiKey: globalToken }, 'rotation/chat')).toBe('Grüße');
  });
});

describe('errors', () => {
  test.each([
    ['is empty', '', /script\.json: .*JSON.*Please write it as JSON/],
    ['is YAML', '- text: Hello', /script\.json: .*JSON.*Please write it as JSON/],
    ['is Latin-1', Buffer.from('[{ "text": "Grüße" }]', 'latin1'), /script\.json: .*Please save it as UTF-8\.$/],
    ['is no list', '{ "text": "Hello" }', /script\.json: .*expected array.*Please write a list of rules/],
    ['has a misspelt key', '[{ "text": "a" }, { "txt": "b" }]', /script\.json: script\[1\]: .*"txt"/],
    [
      'names an unknown provider',
      '[{ "when": { "provider": "gamma" }, "text": "a" }]',
      /no provider gamma\. Please use one of alpha, beta/,
    ],
  ])('a script that %s', async (_, content, text) => {
    const result = await command('--port', '0', '--script', await aFile('script.json', content));
    expect(result).toMatchObject({ exitCode: 70, stdout: '', stderr: expect.stringMatching(text) });
  });

  test.each(['utf8', 'utf16le'] as const)('providers.json in %s with a byte order mark, which AISBF rejects', async (encoding) => {
    const file = await aFile('providers.json', Buffer.from('\uFEFF{ "providers": {} }', encoding));
    const { exitCode, stderr } = await command('--port', '0', '--config', join(file, '..'));
    expect(stderr).toContain(`AISBF rejects ${file}, because it is not UTF-8 without a byte order mark`);
    expect(exitCode).toBe(70);
  });

  test.each([
    [
      ['--port', 'high'],
      64,
      /^Failed to read the command line: .*Please give a whole number up to 65535\.\nPlease see fake-aisbf --help\.$/,
    ],
    [['--behave', 'badly'], 64, /^Failed to read the command line: .*It is not a known behaviour\./],
    [['--home', 'nowhere'], 70, /^Failed to read the configuration in nowhere: it has no folder \.aisbf\./],
    [['--config', 'nowhere'], 70, /^Failed to read the configuration in nowhere: there is no providers\.json\./],
    [['--script', 'nowhere.json'], 70, /^Failed to read the script nowhere\.json: ENOENT.*Please name a file that you can read\.$/],
    [['--user', 'help bot', '--port', '0'], 70, /^Failed to add the user: /],
    [['--behave', 'gamma=500', '--port', '0'], 70, /^Failed to find the provider gamma: .*Please use one of alpha, beta, personal\.$/],
  ])('%j', async (words, code, text) => {
    const { exitCode, stdout, stderr } = await command(...words);
    expect(stderr).toMatch(text);
    expect({ exitCode, stdout }).toEqual({ exitCode: code, stdout: '' });
  });
});

test("record writes a node's responses into one file for each topic", async () => {
  await using node = await startFakeAisbf();
  const { exitCode, stderr } = await command('record', '--url', node.url, '--topic', 'auth', '--out', 'recorded');
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: expect.stringMatching(/^auth: \d+ recorded$/) });
  const recorded: unknown = JSON.parse(await readFile(join(folder, 'recorded', 'auth.json'), 'utf8'));
  expect(recorded).toContainEqual(
    expect.objectContaining({
      response: expect.objectContaining({ status: 401, json: { error: 'Missing or invalid Authorization header.' } }),
    }),
  );
});
