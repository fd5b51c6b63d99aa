import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { startFakeAisbf } from '../../../packages/fake-aisbf/src/index.js';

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

describe('errors', () => {
  test.each([
    [
      ['--port', 'high'],
      64,
      /^Failed to read the command line: .*Please give a whole number up to 65535\.\nPlease see fake-aisbf --help\.$/,
    ],
    [['--behave', 'badly'], 64, /^Failed to read the command line: .*It is not a known behaviour\./],
    [['--home', 'nowhere'], 70, /^Failed to read the configuration in nowhere: it has no folder \.aisbf\./],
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
