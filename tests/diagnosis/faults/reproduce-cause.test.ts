import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readPacks } from '../../../tools/corpus/store.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';

const records = new Map(readPacks(join(import.meta.dirname, '../../../fixtures/corpus')).flatMap((pack) => [...pack.records]));

test.each([
  ['x05-nodes-keep-old-mysql', ['node-on-other-database-server:aisbf-1', 'node-on-other-database-server:aisbf-2']],
  ['x02-key-revoked-on-two-nodes', ['node-old-provider-key:aisbf-2/beta', 'node-old-provider-key:aisbf-3/beta']],
])('the quick gate %s of released nodes is reproduced with its cause', async (name, faults) => {
  await using workspace = await aWorkspace(inChildProcess);
  await workspace.write('run.ndjson', records.get(name) ?? expect.unreachable());
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson', '--json');
  expect(JSON.parse(stdout), stderr).toMatchObject({ outcome: 'reproduced', best: { faults, findsTheSame: true } });
});
