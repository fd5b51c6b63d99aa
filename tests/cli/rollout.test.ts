import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { startLab } from 'aisbf-check-lab';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { observedBriefly } from '../support/observed-briefly.js';
import { aHeadlessService, HAS_MANY_ADDRESSES } from './headless-service.js';

/** tests/README.md has the command that runs this file on released nodes, with the resolver of the system. */
const IS_RELEASED = process.env['AISBF_CHECK_MOUNTED_HOSTS'] !== undefined;
const DEPTH = IS_RELEASED ? ['--allow', 'spends,mutates'] : ['--check', 'node-health,shared-database'];

async function aWebhook() {
  const alerts: unknown[] = [];
  const server = createServer(async (request, response) => {
    alerts.push(await json(request));
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, alerts, [Symbol.dispose]: () => void server.close() };
}

test.runIf(HAS_MANY_ADDRESSES)('three nodes behind one name are replaced one by one', async ({ annotate }) => {
  await using lab = await startLab({ engine: 'native', nodeKind: IS_RELEASED ? 'real' : 'fake', upstreamHeader: false });
  using webhook = await aWebhook();
  await using service = await aHeadlessService({ ...lab.env, WEBHOOK: webhook.url });
  const nodes = [{ id: 'pod', dns: service.url, count: 3 }];
  await service.write(
    'aisbf-check.yaml',
    stringify({ ...parse(observedBriefly(lab.clusterFile)), nodes, notify: { webhook: `\${WEBHOOK}` } }),
  );

  const addresses = new Map<string, string>();
  let nextHost = 250;
  /** The new address is in DNS before its node listens, and sorts before the older ones. */
  const replace = async (id: string, start?: () => Promise<unknown>): Promise<string> => {
    const address = `127.0.8.${nextHost--}`;
    await service.add(address);
    service.remove(addresses.get(id) ?? '');
    addresses.set(id, address);
    if (start === undefined) return address;
    await start();
    await service.add(address, lab.node(id));
    return address;
  };
  const restart = (id: string) => replace(id, () => lab.node(id).restart());
  const gateDuring = async (wait: string, rollout: () => Promise<unknown>) => {
    const pending = await replace('aisbf-2');
    const gate = service.start('gate', '--wait', wait, '--json', ...DEPTH);
    await gate.says(`(${pending}) is not ready`);
    await rollout();
    const { stdout, stderr, exitCode } = await gate.ended;
    const { findings } = documentSchema.parse(JSON.parse(stdout));
    await annotate(
      [
        ...stderr.split('\n').filter((line) => /^(Waiting|Ready|Stopped)/.test(line)),
        ...findings.map(({ title }) => title),
        `exit code ${exitCode}`,
      ].join('\n'),
    );
    return { exitCode, stderr, findings };
  };
  const nightly = async () => (await service.run('nightly', ...DEPTH)).exitCode;

  for (const { spec } of lab.nodes) await replace(spec.id, async () => undefined);
  expect(await nightly()).toBe(0);

  await restart('aisbf-1');
  const healthy = await gateDuring('5m', async () => {
    await restart('aisbf-3');
    await restart('aisbf-2');
  });
  expect(healthy).toMatchObject({ exitCode: 0, findings: [], stderr: expect.stringMatching(/^Ready after \d+ s: 3 nodes on 0\.99/m) });

  expect(await nightly()).toBe(0);
  expect(webhook.alerts).toEqual([]);

  const onSqlite = await gateDuring('5m', () => replace('aisbf-2', () => lab.inject('node-on-sqlite', { on: 'aisbf-2' })));
  expect(onSqlite.exitCode).toBe(1);
  expect(onSqlite.findings).toMatchObject([
    { id: 'node-on-another-database', title: expect.stringContaining(`pod-1 (${addresses.get('aisbf-2')})`) },
  ]);

  await nightly();
  for (const { spec } of lab.nodes.toReversed()) await replace(spec.id, async () => undefined);
  await nightly();
  expect(webhook.alerts, 'a fault that moves to another address and position is one alert').toHaveLength(1);

  await lab.revert();
  const neverStarts = await gateDuring('1s', async () => undefined);
  expect(neverStarts.exitCode).toBe(1);
  expect(neverStarts.stderr).toContain('Stopped waiting');
  expect(neverStarts.findings).toMatchObject([{ id: 'node-unreachable', title: expect.stringContaining(`(${addresses.get('aisbf-2')})`) }]);
});
