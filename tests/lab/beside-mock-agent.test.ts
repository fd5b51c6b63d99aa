import { fetch, getGlobalDispatcher, MockAgent, setGlobalDispatcher } from 'undici';
import { expect, onTestFinished, test } from 'vitest';
import { runApplication } from '../../packages/lab/src/uses/reproduce/application/run-application.js';

// NODE_USE_ENV_PROXY replaces the same dispatcher.
test("a lab's own requests and its reset avoid the global dispatcher, which stays the application's", async () => {
  const before = getGlobalDispatcher();
  onTestFinished(() => setGlobalDispatcher(before));
  const mock = new MockAgent();
  mock.disableNetConnect();
  mock.get('http://shop.test').intercept({ path: '/' }).reply(200, 'mocked');
  setGlobalDispatcher(mock);

  const request = { spec: 'a', identity: undefined, method: 'GET', path: '/', headers: {}, expected: { expect: [] }, timeoutMs: 60_000 };
  // The lab is reset between the two requests.
  const runs = await runApplication({ nodes: 1, engine: 'native' }, [request, request], 600_000);
  const results = [1, 2].map(() => ({ status: 200, failure: null }));
  expect(runs).toEqual([1, 2].map(() => ({ request, results })));
  expect(await (await fetch('http://shop.test/')).text()).toBe('mocked');
});
