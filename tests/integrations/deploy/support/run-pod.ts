import { mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { podOf, type Resource, root } from './chart.js';

/** Like the kubelet, this writes the files into a hidden folder and links to its entries. */
async function mountConfigMap(resources: readonly Resource[], job: Resource, folder: string): Promise<void> {
  const volume = podOf(job).volumes.find(({ name }) => name === 'cluster-file')?.configMap;
  const { data = {}, binaryData = {} } =
    resources.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === volume?.name) ?? {};
  const hidden = join(folder, '..revision');
  for (const { key, path } of volume?.items ?? Object.keys(data).map((name) => ({ key: name, path: name }))) {
    await mkdir(dirname(join(hidden, path)), { recursive: true });
    await writeFile(join(hidden, path), data[key] ?? Buffer.from(binaryData[key] ?? '', 'base64'));
  }
  await symlink('..revision', join(folder, '..data'));
  for (const name of await readdir(hidden)) await symlink(join('..data', name), join(folder, name));
}

/** Runs the command of a Job or CronJob. A new folder stands in for the pod's file system. */
export async function runPod(resources: readonly Resource[], jobName: string, folder: string, secret: Readonly<Record<string, string>>) {
  const job = resources.find(({ kind, metadata }) => kind.endsWith('Job') && metadata.name === jobName);
  if (job === undefined) throw new Error(`Failed to run ${jobName}: the chart has no such job. Please correct the test.`);
  const [{ args, env, workingDir, volumeMounts }] = podOf(job).containers;
  for (const { name, mountPath } of volumeMounts) {
    await mkdir(join(folder, mountPath), { recursive: true });
    if (name === 'cluster-file') await mountConfigMap(resources, job, join(folder, mountPath));
  }
  const variables = Object.fromEntries(env.map(({ name, value }) => [name, join(folder, value)]));
  const { exitCode, stdout, stderr } = await execa(process.execPath, [join(root, 'packages/aisbf-check/bin/aisbf-check.js'), ...args], {
    cwd: join(folder, workingDir),
    env: { ...variables, ...secret, PATH: process.env['PATH'] ?? '', HOME: '/nonexistent' },
    extendEnv: false,
    reject: false,
  });
  return { exitCode, output: `${stdout}\n${stderr}` };
}
