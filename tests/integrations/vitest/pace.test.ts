import { appendFileSync, globSync, readFileSync } from 'node:fs';
import { noop } from 'es-toolkit';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SuiteOptions } from '../../../packages/aisbf-check/src/vitest/options.js';
import { planSuite } from '../../../packages/aisbf-check/src/vitest/suite-plan.js';
import { runForSuite, runRetry } from '../../../packages/aisbf-check/src/vitest/suite-run.js';
import { testNodes } from '../../../packages/aisbf-check/src/vitest/test-nodes.js';
import { completion, startCluster } from '../../runner/specs/scripted-cluster.js';
import { aProject, pluginConfig } from './project.js';

const CHAT = '- { name: a, as: ops, chat: { model: p/m, prompt: hi }, expect: { content: hello } }';
/** These polls cover the start of processes. */
const LONG = { timeout: 180_000 };
const WAIT = 'waiting for limits.chatsPerMinute';

/** Ends the minute of every chat that the session has counted. */
function skipMinute(folder: string): void {
  for (const file of globSync(`${folder}/{.,.cache/aisbf-check/suites/*}/chats-*.ndjson`))
    for (const line of readFileSync(file, 'utf8').split('\n').slice(0, -1))
      appendFileSync(file, `${JSON.stringify([JSON.parse(line)[0], { calls: 0, untilMs: 0 }])}\n`);
}

async function aSession(clusterKeys: string) {
  const { cluster, folder, env, received } = await startCluster(CHAT, () => completion({ content: 'hello' }), {
    nodeIds: ['n1'],
    clusterKeys,
  });
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  async function call(options: SuiteOptions<string>) {
    const plan = await planSuite({ cluster, env, checks: ['specs'], run: 'own', allow: ['spends'], ...options });
    const run = await runForSuite(plan, {
      folder,
      testFile: 'a',
      onRerun: undefined,
      say: noop,
      cancellation: new AbortController().signal,
    });
    const { request } = testNodes(plan, run)[0] ?? expect.unreachable();
    const json = { model: 'p/m', messages: [{ role: 'user', content: 'hi' }] };
    return {
      run,
      chat: () => request('POST /api/v1/chat/completions', { as: 'ops', json }),
      retry: () => runRetry(plan, run, new Set(run.result.view.cases.map(({ id }) => id))),
    };
  }
  const chats = (): number => received.filter(({ url }) => url.endsWith('/completions')).length;
  return { call, chats, folder, printed: () => stderr.mock.calls.join('') };
}

test("a test's request counts but never waits, also while a retry in another process does", async () => {
  const { call, chats, folder, printed } = await aSession('limits: { chatsPerMinute: 2 }\nbudget: { completions: 20 }');
  const { chat, retry, run } = await call({ allow: ['spends', 'mutates'] });
  expect([chats(), printed()]).toEqual([1, '']);
  await chat();
  const retried = retry();
  await expect.poll(printed, LONG).toContain(WAIT);
  expect(run.stored.usage.reserved?.completions).toBeGreaterThan(0);
  expect((await chat()).status).toBe(200);
  expect(chats()).toBe(3);
  skipMinute(folder);
  expect((await retried).document.exitCode).toBe(0);
  expect(chats()).toBe(4);
  expect(run.stored.usage).toMatchObject({ spent: { completions: 3 } });
  expect(run.stored.usage.reserved).toBeUndefined();
});

test('a second call of clusterTests waits for the chats of the first', async () => {
  const { call, chats, folder, printed } = await aSession('limits: { chatsPerMinute: 1 }');
  await call({});
  const second = call({ seed: 'second' });
  await expect.poll(printed).toContain(WAIT);
  expect(chats()).toBe(1);
  skipMinute(folder);
  expect((await second).run.result.document.exitCode).toBe(0);
});

test("the plugin and its retry say that they wait, and Vitest's time limits end neither", async () => {
  const specs = `${CHAT}\n${CHAT.replace('name: a', 'name: b')}`;
  let replies = 0;
  const { cluster, env } = await startCluster(
    specs,
    ({ method }) => completion({ content: method === 'POST' && ++replies === 1 ? 'wrong' : 'hello' }),
    { nodeIds: ['n1'], clusterKeys: 'limits: { chatsPerMinute: 1 }' },
  );
  const config = pluginConfig("{ allow: ['spends'] }");
  const project = await aProject(
    { 'aisbf-check.yaml': readFileSync(cluster, 'utf8'), 'app.yaml': specs, 'vitest.config.mjs': config },
    env,
  );
  const vitest = project.vitest('run', '--retry=1', '--testTimeout=1');
  let output = '';
  vitest.all.on('data', (chunk) => {
    output += chunk;
  });
  let hasEnded = false;
  void vitest.then(() => {
    hasEnded = true;
  });
  // The first run sends two chats. Only the retry prints this prefix.
  const RETRY_WAITS = `aisbf-check: ${WAIT}`;
  await expect.poll(() => output, LONG).toContain(WAIT);
  await expect
    .poll(() => {
      if (output.includes(RETRY_WAITS) || replies < 2) skipMinute(project.folder);
      return hasEnded;
    }, LONG)
    .toBe(true);
  expect(output).toContain(RETRY_WAITS);
  expect((await vitest).exitCode, output).toBe(0);
});
