import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { omit } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { aWorkspace } from '../../cli/command-line.js';
import { MIN, podOf, type Resource, resourcesIn, root, template, workload } from './support/chart.js';

const GATE = 'shop-aisbf-check-gate';
const SHARDED = { shards: 4, existingClaim: 'gate-reports' };

async function render(gate: object, values: object = {}): Promise<readonly Resource[]> {
  const { stdout, stderr } = await template({ ...MIN, ...values, gate: { enabled: true, ...gate } });
  expect(stderr).toBe('');
  return resourcesIn(stdout);
}

const argsOf = (resources: readonly Resource[], name: string): readonly string[] => podOf(workload(resources, name)).containers[0].args;
const annotation = ({ metadata }: Resource, name: string): string | undefined => metadata.annotations?.[`helm.sh/${name}`];

test("the manual's example tests the upgraded nodes with chats, and shows its log if it fails", async () => {
  const page = readFileSync(join(root, 'docs/reference/deploy.md'), 'utf8');
  const example = /^# aisbf\/values\.yaml\n[^`]*/m.exec(page)?.[0] ?? '';
  const values = z.object({ 'aisbf-check': z.looseObject({}) }).parse(parse(example))['aisbf-check'];
  const resources = resourcesIn((await template({ ...values, clusterFile: MIN.clusterFile })).stdout);
  expect(resources.map(({ kind }) => kind).sort()).toEqual(['ConfigMap', 'ConfigMap', 'Job', 'Pod']);
  expect(workload(resources, GATE).metadata.annotations).toMatchObject({
    'helm.sh/hook': 'post-upgrade',
    'helm.sh/hook-output-log-policy': 'hook-failed',
  });
  expect(argsOf(resources, GATE).join(' ')).toContain('--allow spends --wait 5m');
});

test.each([{}, SHARDED])('helm test --logs finds a pod with the name of each test hook: %j', async (gate) => {
  const resources = await render({ ...gate, hooks: ['pre-upgrade', 'post-upgrade', 'test'] });
  const hooks = resources.filter((resource) => annotation(resource, 'hook')?.includes('test'));
  const pods = resources.filter(({ kind }) => kind === 'Pod');
  expect(pods).toHaveLength(1);
  expect(new Set(hooks.map(({ metadata }) => metadata.name))).toEqual(new Set(pods.map(({ metadata }) => metadata.name)));
  for (const pod of pods) expect(podOf(pod).volumes).toContainEqual({ name: 'cluster-file', configMap: { name: 'shop-aisbf-check' } });
});

test.each([
  ['gate.existingClaim', { existingClaim: 'gate-reports' }, {}],
  ['a mount of its own', {}, { volumeMounts: [{ name: 'own', mountPath: '/data/reports/' }] }],
])('a gate with %s writes a record', async (_name, gate, values) => {
  expect(argsOf(await render(gate, values), GATE)).toEqual(['gate']);
});

test.each([
  ['--allow spends mutates --quick', '--allow spends,mutates --quick'],
  ['--skip=a b c --report html json=a.json', '--skip=a,b,c --report html,json=a.json'],
  ['--allow spends other.yaml', '--allow spends other.yaml'],
  ['--spec --all --wait 5m /etc/other', '--spec --all --wait 5m /etc/other'],
])('the args %s become %s', async (given, expected) => {
  const args = given.split(' ');
  const resources = await render({ existingClaim: 'gate-reports', args }, { nightly: { args } });
  expect(argsOf(resources, GATE)).toEqual(['gate', ...expected.split(' ')]);
  expect(argsOf(resources, 'shop-aisbf-check')).toEqual(['nightly', ...expected.split(' ')]);
});

describe('shards', () => {
  test('run before their merge, in pods that differ from that of one gate only in their command', async () => {
    const values = { existingSecret: 'tokens', files: { 'specs/a.yaml': '[]' }, nodeSelector: { zone: 'a' } };
    const withoutCommand = (job: Resource) => {
      const pod = podOf(job);
      const [container] = pod.containers;
      const env = container.env.filter(({ name }) => name !== 'RUN_ID');
      return { ...pod, containers: [{ ...omit(container, ['command', 'args']), env }] };
    };
    const single = withoutCommand(workload(await render({ ...SHARDED, shards: 1 }, values), GATE));
    const resources = await render(SHARDED, values);
    const jobs = [workload(resources, `${GATE}-shard`), workload(resources, GATE)];
    expect(jobs.map(withoutCommand)).toEqual([single, single]);
    expect(jobs.map((job) => annotation(job, 'hook-weight'))).toEqual([undefined, '1']);
    expect(jobs[0]?.spec).toMatchObject({ completionMode: 'Indexed', completions: 4, parallelism: 4 });
  });

  test('leave every option that the command merge has to the merge', async () => {
    await using workspace = await aWorkspace();
    const { stdout } = await workspace.run('merge', '--help');
    const options = [...stdout.matchAll(/^ {2}(?:-\w, )?(--[a-z-]+)( <)?/gm)]
      .filter(([, name]) => name !== '--help' && name !== '--cluster')
      .flatMap(([, name = '', takesValue]) => (takesValue === undefined ? [name] : [name, 'value']));
    expect(options).toContain('--fail-on');
    const resources = await render({ ...SHARDED, args: ['--wait', '5m', ...options, '--cluster=a.yaml'] });
    expect(argsOf(resources, `${GATE}-shard`)).toEqual(['--wait', '5m', '--cluster=a.yaml']);
    expect(argsOf(resources, GATE).slice(-options.length - 1)).toEqual([...options, '--cluster=a.yaml']);
  });
});
