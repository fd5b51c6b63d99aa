import { mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { podOf, type Resource, root, workload } from './chart.js';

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

/** Creates the pod's file system in a folder. Pods that are given the same folder share their volumes. */
export async function mountVolumes(resources: readonly Resource[], job: Resource, folder: string): Promise<void> {
  for (const { name, mountPath } of podOf(job).containers[0].volumeMounts) {
    await mkdir(join(folder, mountPath), { recursive: true });
    if (name === 'cluster-file') await mountConfigMap(resources, job, join(folder, mountPath));
  }
  await mkdir(join(folder, 'bin'));
  await symlink(join(root, 'packages/aisbf-check/bin/aisbf-check.js'), join(folder, 'bin/aisbf-check'));
}

/** Starts the container of a pod in a folder from `mountVolumes`. `provided` has the variables that Kubernetes would add. */
export function startContainer(job: Resource, folder: string, provided: Readonly<Record<string, string>>) {
  const [{ command = ['aisbf-check'], args, env, workingDir }] = podOf(job).containers;
  const paths = Object.fromEntries(env.flatMap(({ name, value }) => (value === undefined ? [] : [[name, join(folder, value)]])));
  const expand = (word: string): string => word.replace(/\$\((\w+)\)/g, (reference, name: string) => provided[name] ?? reference);
  const [program = '', ...words] = [...command, ...args].map(expand);
  return execa(program, words, {
    cwd: join(folder, workingDir),
    env: { ...paths, ...provided, PATH: [join(folder, 'bin'), process.env['PATH']].join(delimiter), HOME: '/nonexistent' },
    extendEnv: false,
    reject: false,
  });
}

/** Runs the command of a Job, CronJob or Pod. A new folder stands in for the pod's file system. */
export async function runPod(resources: readonly Resource[], jobName: string, folder: string, secret: Readonly<Record<string, string>>) {
  const job = workload(resources, jobName);
  await mountVolumes(resources, job, folder);
  const { exitCode, stdout, stderr } = await startContainer(job, folder, secret);
  return { exitCode, output: `${stdout}\n${stderr}` };
}
