import { PassThrough } from 'node:stream';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { createVitest } from 'vitest/node';
import { aisbfCheck } from '../../../packages/aisbf-check/src/vitest/index.js';
import { completion, startCluster } from '../../runner/specs/scripted-cluster.js';
import { aProject } from './project.js';

const SPEC = '- { name: a, as: ops, steps: [{ request: GET /first }, { chat: { model: p/m, prompt: hi } }] }';

describe.for(['the plugin', 'clusterTests'])('%s', (entry) => {
  test('sends no chat and reports nothing after a cancellation, and its next run is whole', async () => {
    let cancelAt: 'queue' | 'request' | undefined;
    // The key Ctrl-C makes this call in watch mode.
    const reach = async (moment: typeof cancelAt) => moment === cancelAt && vitest.cancelCurrentRun('keyboard-input');
    const { cluster, env, received } = await startCluster(
      SPEC,
      async ({ url }) => {
        if (url === '/first') await reach('request');
        return completion({ content: 'hello' });
      },
      { nodeIds: ['n1'] },
    );
    const options = JSON.stringify({ cluster, allow: ['spends'], checks: ['specs'], run: 'own' });
    const isPlugin = entry === 'the plugin';
    const { folder } = await aProject(
      isPlugin ? {} : { 'a.test.mjs': `import { clusterTests } from 'aisbf-check/vitest';\nawait clusterTests(${options});` },
    );
    const { exitCode } = process;
    vi.stubEnv('XDG_CACHE_HOME', folder);
    const stderr = new PassThrough();
    vi.spyOn(stderr, 'end').mockReturnThis();
    const reporters = [{ onTestModuleQueued: () => void reach('queue') }];
    const vitest = await createVitest(
      'test',
      { root: folder, config: false, watch: false, silent: true, env, reporters, maxWorkers: 1, server: { deps: { external: [/dist/] } } },
      { plugins: isPlugin ? aisbfCheck({ cluster, allow: ['spends'] }) : [] },
      { stdout: new PassThrough().resume(), stderr },
    );
    onTestFinished(async () => {
      await vitest.close();
      vi.unstubAllEnvs();
      process.exitCode = exitCode;
    });
    const files = await vitest.globTestSpecifications();
    async function run(moment: typeof cancelAt) {
      cancelAt = moment;
      const { testModules } = await vitest.runTestSpecifications(files);
      const tests = testModules.flatMap(({ children }) => [...children.allTests()]);
      const requests = received.splice(0).map(({ url }) => url.split('/').at(-1));
      return {
        sent: requests.filter((name) => name === 'first' || name === 'completions'),
        results: tests.map((listed) => listed.result().state).filter((state) => state === 'passed' || state === 'failed'),
        errors: testModules.flatMap((module) => module.errors().map(({ message }) => message)),
        printed: String(stderr.read() ?? ''),
      };
    }

    const errors = isPlugin ? [] : [expect.stringContaining('the run was cancelled')];
    expect(await run('queue')).toEqual({ sent: [], results: [], errors, printed: '' });
    expect(await run('request')).toEqual({ sent: ['first'], results: [], errors, printed: '' });
    expect(await run(undefined)).toMatchObject({ sent: ['first', 'completions'], results: ['passed'], errors: [] });
  });
});
