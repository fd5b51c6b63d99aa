// The smoke tests of a small application. The arguments name the tests to run.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const { OPENAI_BASE_URL, OPENAI_API_KEY, ROUTE = 'rotation/triage', TIMEOUT_MS = 600_000 } = process.env;

function post(path, body, token = OPENAI_API_KEY) {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const signal = AbortSignal.timeout(Number(TIMEOUT_MS));
  return fetch(`${OPENAI_BASE_URL}${path}`, { method: 'POST', headers, body: JSON.stringify(body), signal });
}

const chat = (content, fields, token) =>
  post('/chat/completions', { model: ROUTE, messages: [{ role: 'user', content }], ...fields }, token);
const replyTo = async (content) => (await (await chat(content)).json()).choices[0].message.content;

const tests = {
  title: async () => assert.ok(JSON.parse(await replyTo('Give a title as JSON.')).title),
  hello: () => chat('Say hello.'),
  unknown: async () => assert.ok(!(await chat('Say hello.', { model: 'rotation/missing' })).ok),
  stream: async () => assert.match(await (await chat('Say thanks.', { stream: true })).text(), /^data: /),
  fallback: async () => assert.equal((await post('/responses', {})).status, 404),
  models: async () => assert.ok((await fetch(`${OPENAI_BASE_URL}/models`, { headers: { authorization: `Bearer ${OPENAI_API_KEY}` } })).ok),
  embed: () => post('/embeddings', { model: 'oak/oak-1', input: 'text' }),
  large: async () => assert.equal((await chat('x'.repeat(5_000_000))).status, 413),
  stranger: async () => assert.equal((await chat('Say hello.', {}, 'another-token')).status, 401),
  async hang() {
    const worker = spawn(process.execPath, ['-e', 'process.on("SIGTERM", () => {}); setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    writeFileSync('pids.json', JSON.stringify([process.pid, worker.pid]));
    await sleep(600_000);
  },
};

for (const name of process.argv.slice(2).filter((word) => !word.startsWith('-')))
  await tests[name]().catch((error) => {
    process.stderr.write(`FAILED ${name} with ${OPENAI_API_KEY}: ${error.name}\n`);
    process.exitCode = 1;
  });
