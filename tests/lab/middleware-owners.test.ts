// A team's fault may reach the balancer through the `lab` of its hooks, or through that of the test.
import { type Lab, startLab } from 'aisbf-check/lab';
import { type BalancerMiddleware, defineFault, expectedFinding, send } from 'aisbf-check/lab/faults';
import { afterAll, afterEach, expect, test } from 'vitest';

const lab = await startLab({ nodes: 1, engine: 'native' });
afterEach(async () => {
  await lab.reset();
  lab.balancer.interpose(undefined);
});
afterAll(() => lab.stop());

const TEAPOT = 418;
const NAMES = ['test', 'first', 'second'];

/** Each middleware responds on a path of its own, so that one request shows whether it is in force. */
const respondsAt =
  (name: string): BalancerMiddleware =>
  (request, response) =>
    request.url === `/${name}` && Boolean(response.writeHead(TEAPOT).end());

async function middlewaresInForce(): Promise<readonly string[]> {
  const replies = await Promise.all(NAMES.map((name) => send(`${lab.balancer.url}/${name}`)));
  const large = await send(`${lab.balancer.url}/api/v1/embeddings`, { json: 'x'.repeat(200_000) });
  return [...NAMES.filter((_name, index) => replies[index]?.status === TEAPOT), ...(large.status === 413 ? ['built-in'] : [])];
}

type Through = 'hook' | 'test';
const labOf = (through: Through, labOfHook: Lab): Lab => (through === 'hook' ? labOfHook : lab);

const teamFault = (id: string, sets: Through, removes: Through, { middleware = respondsAt(id), isActive = true } = {}) =>
  defineFault({
    id,
    title: 'the balancer returns 418',
    worksOnRealNodes: true,
    targetKind: 'none',
    injectAfterNodesStart: async (context) => labOf(sets, context.lab).balancer.interpose(middleware),
    revert: async (context) => labOf(removes, context.lab).balancer.interpose(undefined),
    proveActive: async () => ({ isActive, observed: 'nothing' }),
    expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [] }),
  });

test.for<[Through, Through]>([
  ['hook', 'test'],
  ['test', 'hook'],
  ['test', 'test'],
  ['hook', 'hook'],
])("a fault that sets its middleware with the %s's lab, and removes it with the %s's, removes only its own", async ([sets, removes]) => {
  lab.balancer.interpose(respondsAt('test'));
  const first = await lab.inject(teamFault('first', sets, removes));
  await lab.inject(teamFault('second', sets, removes));
  await lab.inject('balancer-limits-request-size');
  expect(await middlewaresInForce()).toEqual(['test', 'first', 'second', 'built-in']);
  await first.revert();
  expect(await middlewaresInForce()).toEqual(['test', 'second', 'built-in']);
  await lab.reset();
  expect(await middlewaresInForce()).toEqual(['test']);
});

test('a fault whose proof fails leaves no middleware', async () => {
  await expect(lab.inject(teamFault('first', 'hook', 'test', { isActive: false }))).rejects.toThrow('it is not in force');
  expect(await middlewaresInForce()).toEqual([]);
});

test("a fault can end itself with the test's lab after one request", async () => {
  const once: BalancerMiddleware = (...args) => {
    lab.balancer.interpose(undefined);
    return respondsAt('first')(...args);
  };
  const fault = await lab.inject(teamFault('first', 'hook', 'test', { middleware: once }));
  await lab.inject('balancer-limits-request-size');
  expect((await send(`${lab.balancer.url}/first`)).status).toBe(TEAPOT);
  expect(await middlewaresInForce()).toEqual(['built-in']);
  await fault.revert();
  expect(await middlewaresInForce()).toEqual(['built-in']);
});

test("a fault that replaces its middleware between its hooks, with the test's lab, leaves none behind", async () => {
  const fault = await lab.inject(teamFault('first', 'test', 'test'));
  lab.balancer.interpose(respondsAt('second'));
  expect(await middlewaresInForce()).toEqual(['second']);
  await fault.revert();
  expect(await middlewaresInForce()).toEqual([]);
});

test("a test that removes its middleware leaves that of its team's fault", async () => {
  lab.balancer.interpose(respondsAt('test'));
  await lab.inject(teamFault('first', 'hook', 'hook'));
  lab.balancer.interpose(undefined);
  expect(await middlewaresInForce()).toEqual(['first']);
});

test('a test leaves the middleware of a built-in fault, also if it removes its own twice or has none', async () => {
  await lab.inject('balancer-limits-request-size');
  lab.balancer.interpose(undefined);
  lab.balancer.interpose(respondsAt('test'));
  expect(await middlewaresInForce()).toEqual(['test', 'built-in']);
  lab.balancer.interpose(undefined);
  lab.balancer.interpose(undefined);
  expect(await middlewaresInForce()).toEqual(['built-in']);
});
