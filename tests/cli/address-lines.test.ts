import { join } from 'node:path';
import { expect, test } from 'vitest';
import { addressLines } from '../../packages/aisbf-check/src/cli/cluster-run/address-lines.js';
import { runCommand } from '../../packages/aisbf-check/src/cli/cluster-run/run-command.js';
import { loadCluster } from '../../packages/aisbf-check/src/cluster-file/load.js';
import { aWorkspace } from './command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from './tiny-node.js';

test('a wrong path in entry.url is reported with its line', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  const cluster = join(place.folder, await place.write('shop.yaml', `entry:\n  url: ${node.url}/wrong\n${tinyClusterFile([node])}`));
  const written: string[] = [];
  const stream = { write: (text: string) => written.push(text) > 0 };
  const io = { env: { TINY_TOKEN }, cwd: process.cwd(), stdout: stream, stderr: stream, now: () => new Date(), end: () => undefined };
  await runCommand(
    'diagnose',
    { cluster, failOn: 'error', check: ['node-health', 'balancer-parity'], record: join(place.folder, 'run.ndjson') },
    io,
  );
  expect(written.join('')).toMatch(/^entry\.url is set in .*shop\.yaml:2$/m);
});

test.each([
  ['redis: { url: redis://cache.test }', ['redis.url is set in aisbf-check.yaml:2']],
  ['redis:\n  maxTtlSeconds: 60\n  url: redis://cache.test', ['redis.url is set in aisbf-check.yaml:4']],
  ['entry: { url: http://balancer.test }', []],
])('prints the line of an address only if it is declared and a finding questions it: %j', async (text, expected) => {
  await using place = await aWorkspace();
  const cluster = await loadCluster(join(place.folder, await place.write('aisbf-check.yaml', `nodes: [http://n1.test]\n${text}\n`)), {});
  expect(await addressLines([{ firstCheck: 'Compare redis.url.', waived: null }], cluster, { env: {}, cwd: place.folder })).toEqual(
    expected,
  );
});
