import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startLab } from 'aisbf-check/lab';
import { keysWrittenBy, replyWithin } from 'aisbf-check/lab/faults';
import { testWithLab } from 'aisbf-check/lab/vitest';
import { expect, test } from 'vitest';
import { documentedSizes } from '../support/documented-sizes.js';

const labTest = testWithLab({ nodes: 3, engine: 'native' });
const bounds = documentedSizes.flatMap(({ id, name, min, max }) => [min, max].map((value) => ({ id, name, value })));

labTest.for(bounds)('$id proves itself with $name at $value', async ({ id, name, value }, { lab }) => {
  await lab.inject(id, { parameters: { [name]: value } });
  expect([...lab.internals.activeFaults]).toMatchObject([{ id, drawn: { [name]: value } }]);
});

test('a slow balancer proves itself although one of two nodes is late by an hour', async () => {
  await using lab = await startLab({ nodes: 2, engine: 'native' });
  await lab.inject('node-responds-late', { parameters: { ms: 3_600_000 } });
  await lab.inject('balancer-slow', { parameters: { delayMs: 12_000 } });
  expect(await Promise.all(lab.nodes.map(() => replyWithin(lab.balancer.url, 3000)))).toEqual([undefined, undefined]);
});

test.for([
  { usual: 120, range: '30 to 60', max: 60 },
  { usual: 21, range: '10 to 10', max: 10 },
])("with a team's TTL of $usual s, node-short-ttl allows $range", async ({ usual, range, max }, { onTestFinished }) => {
  const config = await mkdtemp(join(tmpdir(), 'short-ttl-'));
  onTestFinished(() => rm(config, { recursive: true }));
  await cp(join(import.meta.dirname, '../../examples/lab/aisbf'), config, { recursive: true });
  const settings = { cache: { type: 'redis' }, response_cache: { enabled: true, backend: 'redis', ttl: usual } };
  await writeFile(join(config, 'aisbf.json'), JSON.stringify(settings));
  await using lab = await startLab({ nodes: 3, engine: 'native', config });
  await expect(lab.inject('node-short-ttl', { parameters: { ttl: max + 1 } })).rejects.toThrow(`from ${range}.`);
  await lab.inject('node-short-ttl', { on: 'aisbf-1', parameters: { ttl: max } });
  const [key = ''] = await keysWrittenBy(lab, lab.node('aisbf-1'));
  expect(Number(await lab.redis.command('TTL', key))).toSatisfy((ttl: number) => ttl > max / 2 && ttl <= max);
});
