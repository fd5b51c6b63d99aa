import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { plainManifest } from '../../../scripts/plain-manifest.mjs';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { chart, MIN, podOf, resourcesIn, root, template, workload } from './support/chart.js';
import { runProgram } from './support/programs.js';
import { mountVolumes, runPod, startContainer } from './support/run-pod.js';

const validate = (manifest: string) => runProgram('kubernetes-validate', ['--strict', '--kubernetes-version', '1.33', '-'], manifest);

async function expectValidObjects(manifest: string, count: number): Promise<void> {
  const { stdout, exitCode } = await validate(manifest);
  expect(stdout.split('\n')).toEqual(Array.from({ length: count }, () => expect.stringContaining('passed for resource')));
  expect(exitCode).toBe(0);
}

/** Sets every chart value that changes the rendered manifest. */
const MAX = {
  ...MIN,
  image: { ...MIN.image, tag: '1.2.3', pullSecrets: [{ name: 'registry' }] },
  files: { 'specs/root.yaml': '- { name: root, request: GET / }' },
  existingSecret: 'tokens',
  nightly: { timeZone: 'Europe/Vienna', args: ['--allow', 'spends,mutates'] },
  gate: { enabled: true, hooks: ['pre-upgrade', 'test'], args: ['--fail-on', 'warning'] },
  metrics: { pushgateway: 'http://pushgateway:9091/' },
  persistence: { storageClass: 'fast' },
  networkPolicy: { enabled: true, egress: [{ to: [{ ipBlock: { cidr: '10.0.0.0/8' } }], ports: [{ port: 17765, protocol: 'TCP' }] }] },
  env: [{ name: 'NODE_EXTRA_CA_CERTS', value: '/certificates/ca.pem' }],
  volumes: [{ name: 'certificates', secret: { secretName: 'certificates' } }],
  volumeMounts: [{ name: 'certificates', mountPath: '/certificates', readOnly: true }],
  podAnnotations: { 'sidecar.istio.io/inject': 'false' },
  podLabels: { team: 'ai' },
  serviceAccountName: 'checks',
  nodeSelector: { zone: 'a' },
  tolerations: [{ key: 'ai', operator: 'Exists' }],
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [] }] } } },
};

test('helm lint reports no problem', async () => {
  expect(await runProgram('helm', ['lint', '--strict', '--values', '-', chart], JSON.stringify(MAX))).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('0 chart(s) failed'),
  });
});

test.each([
  ['the minimum values', MIN, 3],
  ['all values', MAX, 7],
  ['shards', { ...MAX, gate: { ...MAX.gate, shards: 4, existingClaim: 'gate-reports' } }, 9],
])('with %s, every object matches the Kubernetes schemas', async (_name, values, count) => {
  const { stdout, stderr } = await template(values);
  expect(stderr).toBe('');
  await expectValidObjects(stdout, count);
});

test('the validator finds a misspelt key with these schemas', async () => {
  const { stdout } = await template(MIN);
  expect(await validate(stdout.replace('backoffLimit', 'backofLimit'))).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("'backofLimit' was unexpected"),
  });
});

test.each([
  [{ clusterFile: MIN.clusterFile }, 'Please add --set image.repository=REGISTRY/aisbf-check.'],
  [{ image: MIN.image }, 'Please add --set-file clusterFile=aisbf-check.yaml, or name a ConfigMap'],
  [{ ...MIN, nightly: { scedule: '0 4 * * *' } }, "additional properties 'scedule' not allowed"],
  [{ ...MIN, image: { repository: 'registry.example/aisbf-check:1.2' } }, 'does not match pattern'],
  [{ ...MIN, files: { 'specs/../../a.json': '{}' } }, 'is outside the folder of the cluster file'],
  [{ ...MIN, existingConfigMap: 'cluster', files: { 'a.yaml': '[]' } }, 'files cannot be added to existingConfigMap'],
  [{ ...MIN, gate: { enabled: true, shards: 2 } }, 'Please name a PersistentVolumeClaim with gate.existingClaim.'],
  [{ ...MIN, gate: { enabled: true, shards: 2, existingClaim: 'a', args: ['--quick'] } }, '--quick needs the whole run in one pod'],
])('rejects invalid values with the reason: %#', async (values, message) => {
  expect(await template(values)).toMatchObject({ exitCode: 1, stdout: '', stderr: expect.stringContaining(message) });
});

describe('files', () => {
  const MAX_SECRET_BYTES = 1024 * 1024;
  const incompressible = (kb: number): Buffer => createHash('shake256', { outputLength: kb * 1000 }).digest();

  /** Prints the release as the JSON that Helm would store. */
  async function install(values: object, name: string, content: Buffer) {
    await using workspace = await aWorkspace(inChildProcess);
    const file = join(workspace.folder, name);
    writeFileSync(file, content);
    const options = ['--dry-run=client', '--output=json', '--values=-', `--set-file=files.${name}=${file}`];
    return await runProgram('helm', ['install', 'shop', chart, ...options], JSON.stringify({ ...MIN, ...values }));
  }

  test.each([
    [380, { enabled: false }],
    [253, { enabled: true, hooks: ['pre-upgrade', 'test'] }],
    [190, { enabled: true, hooks: ['pre-upgrade', 'post-upgrade'] }],
  ])('of up to %i kB fit into the Secret of a release with the gate %j, and more are refused', async (maxKb, gate) => {
    const { stdout, exitCode } = await install({ gate }, 'a.png', incompressible(maxKb - 1));
    expect(exitCode).toBe(0);
    expect(gzipSync(stdout).toString('base64').length).toBeLessThan(MAX_SECRET_BYTES);
    expect((await install({ gate }, 'a.png', incompressible(maxKb))).stderr).toContain(`the limit is ${maxKb} kB`);
  });

  test('may be larger with maxFilesKb', async () => {
    expect((await install({ maxFilesKb: 600 }, 'a.txt', Buffer.alloc(500_000, 'a'))).exitCode).toBe(0);
  });

  test.each([
    ['a.png', 1, incompressible(1)],
    ['utf-16.yaml', 1, Buffer.from('\ufeff[]', 'utf16le')],
    ['image.txt', 1, Buffer.from('\x89PNG\r\n\x1a\n', 'latin1')],
    ['a.pdf', 1, Buffer.from('%PDF-1.4\n%\xe2\xe3\xcf\xd3\n', 'latin1')],
    ['ticket.prompt', 0, Buffer.from('\ufffd\ufffd\tGr\ufffd\ufffde \x1b[0m\r\n')],
    ['utf-8.yaml', 0, Buffer.from('not: { contains: \ufffd }')],
  ])('that Helm has stored are refused only if that corrupted them: %s', async (name, exitCode, content) => {
    const { stdout } = await install({}, name, content);
    const { config } = z.object({ config: z.looseObject({}) }).parse(JSON.parse(stdout));
    // YAML allows these control characters only as escapes.
    const values = JSON.stringify(config).replace(/[\u007f-\u009f]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`);
    const reused = await runProgram('helm', ['template', 'shop', chart, '--values=-'], values);
    expect(reused).toMatchObject({ exitCode, stderr: exitCode === 0 ? '' : expect.stringContaining(`"${name}" is corrupted`) });
  });
});

test('the default image has the version of this release (if not, raise appVersion in Chart.yaml)', () => {
  const { version } = z
    .object({ version: z.string() })
    .parse(JSON.parse(readFileSync(join(root, 'packages/aisbf-check/package.json'), 'utf8')));
  expect(parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))).toMatchObject({ appVersion: version });
});

test('the nightly run and the gate both read an existing ConfigMap', async () => {
  const { stdout } = await template({ image: MIN.image, existingConfigMap: 'cluster', gate: { enabled: true } });
  const resources = resourcesIn(stdout);
  expect(resources.map(({ kind }) => kind).sort()).toEqual(['CronJob', 'Job', 'PersistentVolumeClaim']);
  for (const job of resources.filter(({ kind }) => kind.endsWith('Job')))
    expect(podOf(job).volumes).toContainEqual({ name: 'cluster-file', configMap: { name: 'cluster' } });
});

test('the plain manifest equals the rendered chart (if not, run node scripts/plain-manifest.mjs)', async () => {
  const written = readFileSync(join(root, 'deploy/kubernetes/aisbf-check.yaml'), 'utf8');
  expect(written).toBe(plainManifest());
  await expectValidObjects(written, 3);
});

test.each([
  '\ufeffrelease: 0.99.92 # new\r\nname: shop\r\n',
  '"release":\n  0.99.92\nname: shop',
  '{ "release": "0.99.92", "name": "shop" }',
])('only the gate before an upgrade loses the release of %j', async (clusterFile) => {
  const { stdout } = await template({ ...MIN, clusterFile, gate: { enabled: true } });
  const files = resourcesIn(stdout).flatMap(({ data }) => data?.['aisbf-check.yaml'] ?? []);
  expect(files.map((text): unknown => parse(text))).toEqual([{ name: 'shop', release: '0.99.92' }, { name: 'shop' }]);
});

describe('the pod command, against a lab', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 1, engine: 'native' });
  });
  afterAll(() => lab?.stop());

  test.each([
    { job: 'shop-aisbf-check', field: 'absent', release: undefined, exitCode: 1, says: 'the root has its field', writes: 'history.sqlite' },
    {
      job: 'shop-aisbf-check-pre-gate',
      field: 'absent',
      release: '0.99.92',
      exitCode: 1,
      says: 'the root has its field',
      writes: 'junit.xml',
    },
    { job: 'shop-aisbf-check-pre-gate', field: 'rotations', release: '0.99.92', exitCode: 0, says: '1 of 1 passed', writes: 'junit.xml' },
    { job: 'shop-aisbf-check-gate', field: 'rotations', release: '0.99.92', exitCode: 1, says: '0.99.92', writes: 'junit.xml' },
  ])(
    '$job exits with $exitCode if a spec requires $field and the release is $release',
    async ({ job, field, release, exitCode, says, writes }) => {
      await using workspace = await aWorkspace(inChildProcess);
      const paths = [
        await workspace.write(
          'specs/my team/root.v2.yaml',
          '- { name: the root has its field, request: GET /, expect: { schema: ../../schemas/root.json } }',
        ),
        await workspace.write('schemas/root.json', JSON.stringify({ type: 'object', required: [field] })),
      ];
      const identities = [{ id: 'ops', kind: 'global', token: `\${OPS_TOKEN}` }];
      const clusterFile = stringify({ nodes: lab.nodes.map(({ url }) => url), release, identities, specs: ['specs/'], require: ['specs'] });
      const values = { ...MIN, clusterFile, gate: { enabled: true, hooks: ['pre-upgrade', 'post-upgrade'], args: ['--quick'] } };
      const { stdout } = await template(values, '--set-file', paths.map((path) => `files.${path}=${join(workspace.folder, path)}`).join());
      const pod = join(workspace.folder, 'pod');
      const result = await runPod(resourcesIn(stdout), job, pod, { OPS_TOKEN: lab.token('ops') });
      expect(result).toEqual({ exitCode, output: expect.stringContaining(says) });
      expect(existsSync(join(pod, 'data/reports', writes))).toBe(true);
      // Only the nightly run has a volume here, so only its log may refer to a record.
      expect(result.output.includes('.ndjson')).toBe(job === 'shop-aisbf-check');
    },
  );

  test('shards that see a failure exit with 0, and their merge fails, names it and keeps the reports', async () => {
    await using workspace = await aWorkspace(inChildProcess);
    const identities = [{ id: 'ops', kind: 'global', token: `\${OPS_TOKEN}` }];
    const specs = [{ name: 'the root is gone', request: 'GET /', expect: { status: 410 } }];
    const clusterFile = stringify({ nodes: lab.nodes.map(({ url }) => url), identities, routes: ['alpha/chat-model'], specs });
    const args = ['--allow', 'spends', '--check', 'specs', 'route-matrix', '--summary', 'summary.md'];
    const gate = { enabled: true, shards: 2, existingClaim: 'gate-reports', args };
    const resources = resourcesIn((await template({ ...MIN, clusterFile, gate })).stdout);
    const shards = workload(resources, 'shop-aisbf-check-gate-shard');
    const provided = { OPS_TOKEN: lab.token('ops'), RUN_ID: 'uid' };
    await mountVolumes(resources, shards, workspace.folder);
    const runs = await Promise.all(
      ['0', '1'].map((index) => startContainer(shards, workspace.folder, { ...provided, JOB_COMPLETION_INDEX: index })),
    );
    expect(runs.map(({ exitCode }) => exitCode)).toEqual([0, 0]);
    const merged = await startContainer(workload(resources, 'shop-aisbf-check-gate'), workspace.folder, provided);
    expect(merged).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('reproduce reports/merged-uid.ndjson') });
    for (const file of ['reports/junit.xml', 'reports/merged-uid.ndjson', 'summary.md'])
      expect(readFileSync(join(workspace.folder, 'data', file), 'utf8')).toContain('the root is gone');
  });

  test('a shard fails its Job if it cannot run', async () => {
    await using workspace = await aWorkspace(inChildProcess);
    const gate = { enabled: true, shards: 2, existingClaim: 'gate-reports' };
    const resources = resourcesIn((await template({ ...MIN, clusterFile: 'nodes: 3', gate })).stdout);
    const result = await runPod(resources, 'shop-aisbf-check-gate-shard', workspace.folder, { RUN_ID: 'uid', JOB_COMPLETION_INDEX: '0' });
    expect(result).toEqual({ exitCode: 1, output: expect.stringContaining('nodes') });
  });
});
