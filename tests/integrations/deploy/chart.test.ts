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

const SCHEMAS = `${join(root, 'fixtures/kubernetes-schemas')}/{{.ResourceKind}}{{.KindSuffix}}.json`;
const kubeconform = (manifest: string) => runProgram('kubeconform', ['-strict', '-summary', '-schema-location', SCHEMAS], manifest);

/** Every value of the chart that changes what is rendered. */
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

test('helm lint finds nothing', async () => {
  expect(await runProgram('helm', ['lint', '--strict', '--values', '-', chart], JSON.stringify(MAX))).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('0 chart(s) failed'),
  });
});

test.each([
  ['the least values', MIN, 3],
  ['all of them', MAX, 6],
])('with %s every object fits the schemas of Kubernetes', async (_name, values, count) => {
  const { stdout, stderr } = await template(values);
  expect(stderr).toBe('');
  expect((await kubeconform(stdout)).stdout).toContain(`${count} resources found parsing stdin - Valid: ${count}, Invalid: 0, Errors: 0`);
});

test('kubeconform finds a misspelt key with these schemas', async () => {
  const { stdout } = await template(MIN);
  expect(await kubeconform(stdout.replace('backoffLimit', 'backofLimit'))).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("additional properties 'backofLimit' not allowed"),
  });
});

test.each([
  [{ clusterFile: MIN.clusterFile }, 'Please add --set image.repository=REGISTRY/aisbf-check.'],
  [{ image: MIN.image }, 'Please add --set-file clusterFile=aisbf-check.yaml, or name a ConfigMap'],
  [{ ...MIN, nightly: { scedule: '0 4 * * *' } }, "additional properties 'scedule' not allowed"],
  [{ ...MIN, image: { repository: 'registry.example/aisbf-check:1.2' } }, 'does not match pattern'],
])('what cannot be installed is refused with the reason: %#', async (values, said) => {
  expect(await template(values)).toMatchObject({ exitCode: 1, stdout: '', stderr: expect.stringContaining(said) });
});

test('the default image is that of this release (else: raise appVersion in Chart.yaml)', () => {
  const { version } = z
    .object({ version: z.string() })
    .parse(JSON.parse(readFileSync(join(root, 'packages/aisbf-check/package.json'), 'utf8')));
  expect(parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))).toMatchObject({ appVersion: version });
});

test('an existing ConfigMap is what both the nightly run and the gate read', async () => {
  const { stdout } = await template({ image: MIN.image, existingConfigMap: 'cluster', gate: { enabled: true } });
  const resources = resourcesIn(stdout);
  expect(resources.map(({ kind }) => kind).sort()).toEqual(['CronJob', 'Job', 'PersistentVolumeClaim']);
  for (const one of resources.filter(({ kind }) => kind.endsWith('Job')))
    expect(podOf(one).volumes).toContainEqual({ name: 'cluster-file', configMap: { name: 'cluster' } });
});

test('the manifest for those without Helm is what the chart renders (else: node scripts/plain-manifest.mjs)', async () => {
  const written = readFileSync(join(root, 'deploy/kubernetes/aisbf-check.yaml'), 'utf8');
  expect(written).toBe(plainManifest());
  expect((await kubeconform(written)).stdout).toContain('3 resources found parsing stdin - Valid: 3');
});

describe('what a pod runs', () => {
  test.each([
    ['CronJob', 'history.sqlite'],
    ['Job', 'junit.xml'],
  ])('of the %s finds its cluster file and writes below its volume', async (kind, written) => {
    await using node = await startTinyNode();
    await using place = await aWorkspace();
    const { stdout } = await template({ ...MIN, clusterFile: tinyClusterFile([node]), gate: { enabled: true } });
    const resources = resourcesIn(stdout);
    const job = resources.find((one) => one.kind === kind);
    if (job === undefined) throw new Error(`there is no ${kind}`);
    const [{ args, env, workingDir, volumeMounts }] = podOf(job).containers;
    // Its file system is a folder here: each volume is mounted at its place below it.
    for (const { mountPath } of volumeMounts) await mkdir(join(place.folder, mountPath), { recursive: true });
    const config = resources.find(({ data, metadata }) => data !== undefined && metadata.name.endsWith('gate') === (kind === 'Job'));
    for (const [name, text] of Object.entries(config?.data ?? {})) await place.write(join('etc/aisbf-check', name), text);
    const variables = Object.fromEntries(env.map(({ name, value }) => [name, join(place.folder, value)]));
    const ran = await execa(process.execPath, [join(root, 'packages/aisbf-check/bin/aisbf-check.js'), ...args], {
      cwd: join(place.folder, workingDir),
      env: { ...variables, PATH: process.env['PATH'] ?? '', HOME: '/nonexistent', TINY_TOKEN },
      extendEnv: false,
      reject: false,
    });
    expect(ran).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('tiny') });
    expect(existsSync(join(place.folder, workingDir, 'reports', written))).toBe(true);
  });
});
