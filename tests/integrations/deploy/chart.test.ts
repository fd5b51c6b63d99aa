import { existsSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { plainManifest } from '../../../scripts/plain-manifest.mjs';
import { aWorkspace } from '../../cli/command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';
import { chart, MIN, podOf, resourcesIn, root, template } from './support/chart.js';
import { runProgram } from './support/programs.js';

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
  ['all values', MAX, 6],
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
])('rejects invalid values with the reason: %#', async (values, message) => {
  expect(await template(values)).toMatchObject({ exitCode: 1, stdout: '', stderr: expect.stringContaining(message) });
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

describe('the pod command', () => {
  test.each([
    ['CronJob', 'history.sqlite'],
    ['Job', 'junit.xml'],
  ])('of the %s finds its cluster file and writes below its volume', async (kind, written) => {
    await using node = await startTinyNode();
    await using workspace = await aWorkspace();
    const { stdout } = await template({ ...MIN, clusterFile: tinyClusterFile([node]), gate: { enabled: true } });
    const resources = resourcesIn(stdout);
    const job = resources.find((one) => one.kind === kind);
    if (job === undefined) throw new Error(`there is no ${kind}`);
    const [{ args, env, workingDir, volumeMounts }] = podOf(job).containers;
    // A folder stands in for the pod's file system, with a subfolder for each volume mount.
    for (const { mountPath } of volumeMounts) await mkdir(join(workspace.folder, mountPath), { recursive: true });
    const config = resources.find(({ data, metadata }) => data !== undefined && metadata.name.endsWith('gate') === (kind === 'Job'));
    for (const [name, text] of Object.entries(config?.data ?? {})) await workspace.write(join('etc/aisbf-check', name), text);
    const variables = Object.fromEntries(env.map(({ name, value }) => [name, join(workspace.folder, value)]));
    const result = await execa(process.execPath, [join(root, 'packages/aisbf-check/bin/aisbf-check.js'), ...args], {
      cwd: join(workspace.folder, workingDir),
      env: { ...variables, PATH: process.env['PATH'] ?? '', HOME: '/nonexistent', TINY_TOKEN },
      extendEnv: false,
      reject: false,
    });
    expect(result).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('tiny') });
    expect(existsSync(join(workspace.folder, workingDir, 'reports', written))).toBe(true);
  });
});
