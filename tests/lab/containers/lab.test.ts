import { basename } from 'node:path';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { acceptsConnections } from '../../../packages/lab/src/components/net/tcp.js';
import { connectDocker } from '../../../packages/lab/src/engines/docker/connect.js';
import { LAB_LABEL } from '../../../packages/lab/src/engines/docker/labels.js';
import { labContainers } from '../../../packages/lab/src/faults/helpers/lab-containers.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { runningClientsMeetFaults } from '../../support/keep-alive.js';
import { resetIsolatesTests } from '../../support/reset-isolates.js';
import { chatAs, modelsOf, streamAs } from '../client.js';
import { describeDocker } from './support/when-docker.js';

const LATE_REPORT_MS = 2000;

describeDocker('a lab in containers', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'docker' });
  });
  afterAll(() => lab?.stop());

  it('serves every route for every identity, directly and through the balancer', async () => {
    expect(lab).toMatchObject({ engine: 'docker', internals: { expected: [] } });
    for (const { identity, model } of modelsOf(lab)) {
      for (const url of [...lab.nodes.map((node) => node.url), lab.balancer.url]) {
        const { status, text } = await chatAs(lab, url, identity, model);
        expect({ url, identity, model, status, text }).toMatchObject({ status: 200 });
      }
    }
  });

  resetIsolatesTests(() => lab);

  runningClientsMeetFaults(() => lab);

  it('balances by round robin and names the node', async () => {
    const served: unknown[] = [];
    for (let turn = 0; turn < 6; turn += 1) served.push((await send(`${lab.balancer.url}/`)).headers['x-aisbf-upstream']);
    const names = lab.nodes.map(({ spec }) => spec.name);
    expect([...served.slice(0, 3)].sort()).toEqual(names);
    expect(served.slice(3)).toEqual(served.slice(0, 3));
  });

  it('applies a balancer change to the next request', async () => {
    for (let turn = 0; turn < 3; turn += 1) {
      lab.balancer.upstreams.put('only-two', (all) => all.filter(({ name }) => name === 'aisbf-2'));
      const one = await Promise.all([1, 2, 3].map(() => send(`${lab.balancer.url}/`)));
      expect(one.map(({ headers }) => headers['x-aisbf-upstream'])).toEqual(['aisbf-2', 'aisbf-2', 'aisbf-2']);
      lab.balancer.upstreams.drop('only-two');
      const all = await Promise.all([1, 2, 3].map(() => send(`${lab.balancer.url}/`)));
      expect(new Set(all.map(({ headers }) => headers['x-aisbf-upstream'])).size).toBe(3);
    }
  });

  it('forwards a stream chunk by chunk, or in one piece with buffering', async () => {
    const stream = () => streamAs(lab, lab.balancer.url, 'ops', 'beta/chat-model');
    const passedOn = await stream();
    expect(passedOn.join('')).toContain('[DONE]');
    expect(passedOn[0]).not.toContain('[DONE]');
    lab.balancer.bufferResponses(true);
    const held = await stream();
    lab.balancer.bufferResponses(false);
    expect(held[0]).toContain('[DONE]');
    expect((await stream())[0]).not.toContain('[DONE]');
  });

  it('resolves the host names of its components, as in the playbook', async () => {
    const container = lab.internals.docker?.node('aisbf-1').docker.container();
    const script = `
      const { lookup } = require('node:dns/promises');
      Promise.all(['mysql', 'redis', 'balancer', 'aisbf-1.internal', 'aisbf-3.internal'].map((name) => lookup(name)))
        .then(() => fetch('http://aisbf-2.internal:8080/')).then(({ status }) => console.log('all found,', status));`;
    expect(await container?.exec(['node', '-e', script])).toMatchObject({ output: expect.stringContaining('all found, 200') });
  });

  it('publishes ports on loopback only', async () => {
    const docker = await connectDocker();
    const containers = await docker.listContainers({ filters: { label: [`${LAB_LABEL}=${lab.internals.watchdog.dir}`] } });
    const published = containers.flatMap(({ Ports }) => Ports).filter(({ PublicPort }) => PublicPort !== undefined);
    expect(published.length).toBeGreaterThanOrEqual(7);
    expect(new Set(published.map(({ IP }) => IP))).toEqual(new Set(['127.0.0.1']));
    // Podman ignores the default address of a network, so each port must ask for its own.
    const details = await Promise.all(containers.map(({ Id }) => docker.getContainer(Id).inspect()));
    const requested = details.flatMap(({ HostConfig }) => Object.values(HostConfig.PortBindings ?? {}).flat());
    expect(requested).toMatchObject(published.map(() => ({ HostIp: '127.0.0.1' })));
    const networks = containers.flatMap(({ NetworkSettings }) => Object.keys(NetworkSettings.Networks));
    expect(networks.filter((name) => !name.startsWith(basename(lab.internals.watchdog.dir)))).toEqual([]);
  });

  it('gives each node its own source address', () => {
    expect(new Set([...lab.nodes, lab.staging].map(({ spec }) => spec.host)).size).toBe(4);
    for (const { spec } of lab.nodes) expect(lab.clusterFile).toContain(`mysqlHost: ${spec.host}`);
  });

  it('keeps addresses and rows when the stores are restarted', async () => {
    await lab.mysql.stop();
    await expect(lab.mysql.root('SELECT 1')).rejects.toThrow(/Failed to query/);
    await lab.mysql.start();
    await lab.redis.stop();
    await lab.redis.start();
    expect(await lab.mysql.root('SELECT 1 AS one')).toEqual([{ one: 1 }]);
    expect(await lab.redis.command('PING')).toBe('PONG');
    await Promise.all([...lab.nodes, lab.staging].map((node) => node.restart()));
  });

  it.for(['stop', 'kill'] as const)('a restarted store stays reachable if the engine reports its %s late', async (end) => {
    const { docker, redis } = labContainers(lab);
    const containers = Object.getPrototypeOf(docker.getContainer(redis.container.id));
    const { wait } = containers;
    const reports: Promise<unknown>[] = [];
    await redis.stop();
    // Under load, Docker can hold the response to `wait` until it has started the container again.
    using lateWait = vi.spyOn(containers, 'wait').mockImplementationOnce(function (this: unknown) {
      reports.push(wait.call(this).then((status: unknown) => sleep(LATE_REPORT_MS, status)));
      return reports[0];
    });
    await redis.start();
    await redis.container[end]();
    await redis.start();
    await Promise.all(reports);
    await setImmediate();
    expect(lateWait).toHaveBeenCalled();
    expect(redis.container.alive()).toBe(true);
    expect(await lab.redis.command('PING')).toBe('PONG');
  });

  it('starts a node again after it exited before its port was published', async () => {
    const node = lab.node('aisbf-2');
    const containers = Object.getPrototypeOf(labContainers(lab).docker.getContainer('any'));
    const { start, wait } = containers;
    using earlyExit = vi.spyOn(containers, 'start').mockImplementationOnce(async function (this: unknown) {
      await start.call(this);
      await wait.call(this);
    });
    const { extras } = labContainers(lab).node(node.spec.id).docker;
    extras.env = { NODE_OPTIONS: '--no-such-option' };
    await expect(node.restart()).rejects.toThrow(/Failed to start aisbf-2.*ended with code 9.*--no-such-option/s);
    expect(earlyExit).toHaveBeenCalledOnce();
    delete extras.env;
    await lab.reset();
    expect(await chatAs(lab, node.url, 'ops', 'beta/chat-model')).toMatchObject({ status: 200 });
  });

  it('reports a node that exits right after its start as stopped, keeps its log and closes its port, after every restart', async () => {
    const [node] = lab.nodes;
    if (node === undefined) throw new Error('Failed to find the node: the lab has none. Please report this.');
    const { extras } = labContainers(lab).node(node.spec.id).docker;
    // Node.js rejects this option at startup, usually before the engine reports the container's address.
    Object.assign(extras, { ends: true, env: { NODE_OPTIONS: '--no-such-option' } });
    for (let turn = 0; turn < 4; turn += 1) {
      await node.restart();
      expect(node.running()).toBe(false);
      expect(node.log()).toContain('--no-such-option');
      expect(await acceptsConnections(node.own)).toBe(false);
    }
    delete extras.ends;
    delete extras.env;
    await node.restart();
    expect(await acceptsConnections(node.own)).toBe(true);
  });
});
