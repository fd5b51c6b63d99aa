import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fleetDocumentSchema } from '../../../packages/nightly/src/fleet/fleet-document-schema.js';
import { aWorkspace, inChildProcess, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { type Receivers, startReceivers } from './receivers.js';

let workspace: Workspace;
let healthy: readonly TinyNode[];
let failing: TinyNode;
let receivers: Receivers;

/** Returns a cluster file with unique node ids. Unless `isHealthy` is set, its last node fails to list models. */
const clusterFile = (name: string, isHealthy: boolean): string =>
  tinyClusterFile([...healthy.slice(0, 2), ...(isHealthy ? healthy.slice(2) : [failing])])
    .replace('name: tiny', `name: ${name}`)
    .replaceAll(/id: n(\d)/g, `id: ${name}-$1`);

beforeAll(async () => {
  workspace = await aWorkspace(inChildProcess);
  healthy = [await startTinyNode(), await startTinyNode(), await startTinyNode()];
  failing = await startTinyNode({ models: false });
  receivers = await startReceivers();
  const regions = { eu: false, us: true } as const;
  for (const [region, isHealthy] of Object.entries(regions))
    for (const at of [1, 2, 3]) await workspace.write(`clusters/${region}/${region}-${at}.yaml`, clusterFile(`${region}-${at}`, isHealthy));
  await workspace.write('broken.yaml', 'name: broken\nnodes: 3\n');
  await workspace.write(
    'fleet.yaml',
    `name: shops
clusters:
  - { file: clusters/eu/*.yaml, labels: { region: eu } }
  - { file: "clusters/us/*.yaml", labels: { region: us } }
  - broken.yaml
notify: { slack: "\${SLACK}" }
`,
  );
});
afterAll(async () => {
  for (const node of [...healthy, failing]) await node[Symbol.asyncDispose]();
  await receivers[Symbol.asyncDispose]();
  await workspace[Symbol.asyncDispose]();
});

const fleet = (...options: readonly string[]) => workspace.runWith({ SLACK: `${receivers.url}/slack` }, 'fleet', 'fleet.yaml', ...options);
const messages = (): readonly unknown[] => receivers.received.map(({ body }) => JSON.parse(body));

describe('a fleet', () => {
  it('prints one row per cluster, and each root cause once with the affected region', async () => {
    const { exitCode, stdout, stderr } = await fleet('--report', 'html=fleet.html');
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^ +result +region +causes\n +eu-1 +FAIL +eu +#1 #2\n[\s\S]*\n +us-3 +WARN +us +#2\n/);
    expect(stdout).toMatch(/^ +broken +NOT RUN +broken\.yaml:2:8 nodes: must be a list, not a number$/m);
    expect(stdout).toMatch(
      /^#1 {2}ERROR {2}A node fails GET \/api\/models\n +clusters +3 of 6: eu-1 \(eu-1-3\), eu-2 \(eu-2-3\), eu-3 \(eu-3-3\)$/m,
    );
    expect(stdout).toMatch(/^ +correlates +with region eu: 3 of 3 clusters; 0 of 3 others$/m);
    expect(stdout).toMatch(/\nFAIL {2}7 clusters: 3 fail, 1 not run, 3 passed; 2 causes$/);
    expect(await readFile(join(workspace.folder, 'fleet.html'), 'utf8')).toMatch(
      /<article class="error" id="cause-1">[\s\S]*<h2>Clusters<\/h2>/,
    );
    expect(stderr.split('\n').filter((line) => /^\d\/7 /.test(line))).toHaveLength(7);
  });

  it('prints one JSON document that matches its schema', async () => {
    const { exitCode, stdout } = await fleet('--json', '--check', 'node-models', '--jobs', '2');
    expect(exitCode).toBe(1);
    const document = fleetDocumentSchema.parse(JSON.parse(stdout));
    expect(document.clusters.map(({ cluster, verdict }) => `${cluster} ${verdict}`).slice(0, 4)).toEqual([
      ...['eu-1 fail', 'eu-2 fail', 'eu-3 fail'],
      'broken not-run',
    ]);
    expect(document.causes).toMatchObject([{ finding: 'failures-correlate-with-node', evaluated: 6 }]);
  });

  it('sends one message per root cause, not per cluster, and a separate one for a filtered run', () => {
    const clusters = ' \\(3 clusters\\)\\n[\\s\\S]*\\nClusters: eu-1, eu-2, eu-3\\n';
    expect(messages()).toMatchObject(
      ['New in shops: A node fails GET /api/models', 'New in shops --check node-models: Failures correlate with a node'].map((title) => ({
        text: expect.stringMatching(new RegExp(`^${title}${clusters}`)),
      })),
    );
  });

  it('re-evaluates the latest records without a request, with or without the fleet file', async () => {
    const before = healthy.map(({ requests }) => requests.length);
    const [all, named] = [
      await workspace.runInThisProcess('fleet', '--from', 'reports', '--json'),
      await fleet('--from', 'reports', '--json'),
    ];
    expect([all.exitCode, named.exitCode, healthy.map(({ requests }) => requests.length)]).toEqual([1, 1, before]);
    expect(fleetDocumentSchema.parse(JSON.parse(all.stdout)).clusters).toHaveLength(6);
    expect(fleetDocumentSchema.parse(JSON.parse(named.stdout)).causes[0]).toMatchObject({ correlations: [{ labels: ['region eu'] }] });
  });

  it('reports a root cause as resolved once every cluster has recovered, and keeps a history per cluster', async () => {
    for (const at of [1, 2, 3]) await workspace.write(`clusters/eu/eu-${at}.yaml`, clusterFile(`eu-${at}`, true));
    expect(await fleet()).toMatchObject({
      exitCode: 2,
      stdout: expect.stringMatching(/\nINCONCLUSIVE {2}7 clusters: 1 not run, 6 passed; 1 cause$/),
    });
    expect(messages()).toMatchObject([{}, {}, { text: expect.stringMatching(/^Resolved in shops: /) }]);
    const { stdout } = await workspace.runInThisProcess('history', '--cluster-name', 'eu-2');
    expect(stdout).toMatch(/^eu-2: 2 runs [\s\S]*^RESOLVED +error +eu-2-3 fails GET \/api\/models /m);
  });
});
