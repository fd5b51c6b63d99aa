// A fault changes what stands behind the lab's addresses, so it reaches an application that is already running.
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { playbookVariables } from '../../packages/lab/src/commands/playbook-variables.js';
import { addBalancerProxy, defineFault, expectedFinding, removeBalancerProxy, send } from '../../packages/lab/src/faults/toolkit.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { startOtherClients } from '../../tools/score/other-clients.js';
import { runningClientsMeetFaults } from '../support/keep-alive.js';
import { chatAs, streamAs } from './client.js';

const statusAt = async (url: string): Promise<number> => (await send(url)).status;

describe("with the lab's own balancer", () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 2, engine: 'native' });
  });
  afterEach(() => lab.reset());
  afterAll(() => lab.stop());

  runningClientsMeetFaults(() => lab);

  it('every place gives the same address, before and during a fault', async () => {
    const { url } = lab.balancer;
    const places = () => [lab.balancer.url, lab.clientOptions().baseURL, lab.clusterFile, playbookVariables(lab)['BALANCER']];
    const before = places();
    expect(before).toEqual([url, `${url}/api/v1`, expect.stringContaining(url), url]);
    await lab.inject('balancer-rejects-everyone');
    expect(places()).toEqual(before);
    expect(await statusAt(url)).toBe(401);
  });

  it('other clients pass the proxy of a fault, so that they do not use up its limit', async () => {
    await lab.inject('balancer-rejects-everyone');
    await using _clients = startOtherClients(lab, 50);
    await expect.poll(() => lab.upstreams.count('alpha')).toBeGreaterThan(0);
  });

  const chatStatus = async (url: string, prompt?: string) => (await chatAs(lab, url, 'ops', 'beta/chat-model', prompt)).status;
  const isStreamCut = async (url: string) => !(await streamAs(lab, url, 'ops', 'beta/chat-model')).join('').includes('"stop"');
  const SYMPTOMS = {
    'balancer-cuts-streams': () => isStreamCut(lab.balancer.url),
    'balancer-gives-up-early': async () => (await chatAs(lab, lab.balancer.url, 'ops', 'alpha/chat-model')).status === 504,
    'balancer-limits-request-size': async () => (await chatStatus(lab.balancer.url, 'x'.repeat(900_000))) === 413,
    'balancer-adds-cors-header': async () => {
      const { headers } = await send(lab.balancer.url, { headers: { origin: 'https://shop.example' } });
      return String(headers['access-control-allow-origin']).split(',').length === 2;
    },
    'node-cuts-streams': () => isStreamCut(lab.node('aisbf-2').url),
    'node-limits-request-size': async () => (await chatStatus(lab.node('aisbf-2').url, 'x'.repeat(900_000))) === 413,
  };
  type Id = keyof typeof SYMPTOMS;

  describe.for<[Id, Id]>([
    ['balancer-cuts-streams', 'balancer-gives-up-early'],
    ['balancer-limits-request-size', 'balancer-adds-cors-header'],
    ['balancer-adds-cors-header', 'balancer-cuts-streams'],
    ['node-cuts-streams', 'node-limits-request-size'],
  ])('%s and then %s', ([older, newer]) => {
    const symptoms = async () => ({ older: await SYMPTOMS[older](), newer: await SYMPTOMS[newer]() });

    it.for(['older', 'newer'] as const)('reverting the %s leaves the other in force', async (reverted) => {
      const injected = { older: await lab.inject(older), newer: await lab.inject(newer) };
      expect(await symptoms()).toEqual({ older: true, newer: true });
      await injected[reverted].revert();
      expect(await symptoms()).toEqual({ older: true, newer: true, [reverted]: false });
      await lab.revert();
      expect(await symptoms()).toEqual({ older: false, newer: false });
    });
  });

  it.for([
    { fault: 'balancer-limits-request-size', url: () => lab.balancer.url },
    { fault: 'node-limits-request-size', url: () => lab.node('aisbf-2').url },
  ] as const)('$fault gives 413, and no reset, to a client whose body exceeds the buffers of its socket', async ({ fault, url }) => {
    await lab.inject(fault);
    expect(await chatStatus(url(), 'x'.repeat(16_000_000))).toBe(413);
  });

  it('a fault that has not kept its proxy removes only its own', async () => {
    await lab.inject('balancer-rejects-everyone');
    const forgetful = await lab.inject(
      defineFault({
        id: 'forgetful',
        title: 'the balancer returns 503',
        worksOnRealNodes: true,
        targetKind: 'none',
        injectAfterNodesStart: async (context) => void (await addBalancerProxy(context.lab, { kind: 'reject', status: 503 })),
        revert: (context) => removeBalancerProxy(context.lab, undefined),
        proveActive: async () => ({ isActive: true, observed: '' }),
        expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [] }),
      }),
    );
    expect(await statusAt(lab.balancer.url)).toBe(503);
    await forgetful.revert();
    expect(await statusAt(lab.balancer.url)).toBe(401);
  });
});

it('a fault that the lab starts with keeps its address across a reset', async () => {
  await using lab = await startLab({ nodes: 1, engine: 'native', faults: ['balancer-rejects-everyone'] });
  const { baseURL } = lab.clientOptions();
  await lab.reset();
  expect(lab.clientOptions().baseURL).toBe(baseURL);
  expect(await statusAt(lab.balancer.url)).toBe(401);
});

it("under a variation, the proxies of faults stand before that variation's balancer", async () => {
  await using lab = await startLab({ nodes: 3, engine: 'native', variation: 'nginx-gzip' });
  const address = () => new URL(lab.clientOptions().baseURL).origin;
  const nginx = address();
  const older = await lab.inject('balancer-cuts-streams');
  expect((await send(address())).headers['server']).toContain('nginx');
  await lab.inject('balancer-rejects-everyone');
  await older.revert();
  expect(await statusAt(address())).toBe(401);
  await lab.revert();
  expect(address()).toBe(nginx);
});
