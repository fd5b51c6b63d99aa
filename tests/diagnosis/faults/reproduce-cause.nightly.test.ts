import { pick } from 'es-toolkit';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { storedText } from '../../../packages/aisbf-check/testing/stored/records.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';

test.each([
  ['x05-nodes-keep-old-mysql', ['node-on-other-database-server:aisbf-1', 'node-on-other-database-server:aisbf-2']],
  ['x02-key-revoked-on-two-nodes', ['node-old-provider-key:aisbf-2/beta', 'node-old-provider-key:aisbf-3/beta']],
])('the quick gate %s of released nodes is reproduced with its cause', async (name, faults) => {
  await using workspace = await aWorkspace(inChildProcess);
  await workspace.write('run.ndjson', storedText(name));
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson', '--json');
  expect(JSON.parse(stdout), stderr).toMatchObject({ outcome: 'reproduced', best: { faults, findsTheSame: true } });
});

test('an old response in the cache is reproduced, although the check that finds it needs the chat of a spec', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  {
    await using lab = await startLab({ engine: 'native', nodes: 2, identities: ['ops'], faults: ['old-response-in-cache'] });
    await workspace.write('aisbf-check.yaml', stringify(pick(parse(lab.clusterFile), ['nodes', 'identities', 'redis', 'specs'])));
    await workspace.runWith(lab.env, 'gate', '--quick', '--allow', 'spends', '--record', 'run.ndjson');
  }
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson');
  expect(stdout, stderr).toMatch(/^REPRODUCED with the fault old-response-in-cache/);
});

test('a finding that names no provider is reproduced with the provider that also gives the other findings', async () => {
  const faults = ['node-ignores-disabled-provider:aisbf-1/beta', 'node-ignores-disabled-provider:aisbf-2/beta'];
  const script = [{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order' } }];
  const tools = [{ type: 'function', function: { name: 'get_order', parameters: { type: 'object' } } }];
  const chat = { model: 'rotation/coding-quick', prompt: 'Where is order 4711?', tools };
  await using workspace = await aWorkspace(inChildProcess);
  {
    await using lab = await startLab({ engine: 'native', identities: ['ops', 'admin'], faults, script });
    const specs = [{ name: 'the bot looks up the order', as: 'admin', chat, expect: { toolCall: { name: 'get_order' } } }];
    await workspace.write('aisbf-check.yaml', stringify({ ...pick(parse(lab.clusterFile), ['nodes', 'identities', 'mysql']), specs }));
    await workspace.runWith(lab.env, 'gate', '--quick', '--allow', 'spends', '--record', 'run.ndjson');
  }
  const { stdout, stderr } = await workspace.run('reproduce', 'run.ndjson', '--json');
  expect(JSON.parse(stdout), stderr).toMatchObject({ outcome: 'reproduced', best: { faults } });
});
