import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { expect, it } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { readRecord } from '../../../packages/aisbf-check/src/record/reader.js';
import { assess } from '../../../packages/aisbf-check/src/run/assess.js';
import { PLANTED } from '../../../packages/aisbf-check/testing/record/planted-secrets.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { nodeOtherUpstream } from '../../../packages/lab/src/faults/catalogue/node-other-upstream.js';
import { defineFault } from '../../../packages/lab/src/faults/define-fault.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { observedBriefly } from '../../support/observed-briefly.js';

const ODD_NODE = 'aisbf-3';

/** Returns a fault that adds a password to the endpoint of every provider on these nodes. */
const withPassword = (password: string, nodes: readonly string[]) =>
  defineFault({
    id: password,
    title: 'endpoints of providers have a password',
    worksOnRealNodes: true,
    targetKind: 'node',
    nodesToRestart: () => nodes,
    editNodeConfig: (setup) => ({
      ...setup,
      providers: mapValues(setup.providers, (provider) => ({
        ...provider,
        endpoint: provider.endpoint.replace('//', `//svc:${password}@`),
      })),
    }),
    async proveActive({ lab, target }) {
      const observed = JSON.stringify(lab.node(target).setup.current().providers);
      return { isActive: observed.includes(password), observed };
    },
    expectedDiagnosis: nodeOtherUpstream.expect,
  });

it('merged shards hold no password, name the node whose password differs, and find the entries of the response cache', async () => {
  await using lab = await startLab({ nodes: 3, engine: 'native' });
  await using workspace = await aWorkspace(inChildProcess);
  await withPassword(`${PLANTED}-new`, ['aisbf-1', 'aisbf-2']).on(lab, 'aisbf-1').inject();
  await withPassword(`${PLANTED}-old`, [ODD_NODE]).on(lab, ODD_NODE).inject();
  const cluster = await workspace.write('cluster.yaml', observedBriefly(lab.clusterFile));
  const options = [
    '--cluster',
    cluster,
    '--seed',
    'run',
    ...['same-inventory', 'shared-cache', 'route-matrix'].flatMap((id) => ['--check', id]),
  ];
  for (const shard of [1, 2])
    await workspace.runWith(lab.env, 'diagnose', ...options, '--shard', `${shard}/2`, '--record', `${shard}.ndjson`);
  const merged = await workspace.run('merge', '1.ndjson', '2.ndjson', '--record', 'all.ndjson');

  const records = ['1', '2', 'all'].map((name) => readFileSync(join(workspace.folder, `${name}.ndjson`), 'utf8'));
  expect([merged.stdout, ...records].filter((text) => text.includes(PLANTED))).toEqual([]);
  const { view, document } = assess(await readRecord(join(workspace.folder, 'all.ndjson')), allChecks, { now: new Date() });
  expect(document.findings.map(({ culprits }) => culprits)).toEqual([[{ factor: 'node', level: ODD_NODE }]]);
  // An entry that only a scan found would have `predicted: false`.
  const writes = view.cases.filter(({ test }) => test.check === 'shared-cache' && test.part === 'write');
  expect(writes.map(({ result }) => [result.status, result.data])).toEqual(Array(3).fill(['pass', { ttl: expect.any(Number) }]));
});
