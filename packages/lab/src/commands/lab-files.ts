import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Lab } from '../lab.js';
import { type UserFile, writeLabClusterFile } from '../user-files/lab-cluster-file.js';
import { mysqlClientOptions, playbookVariables } from './playbook-variables.js';

/** Where COMMAND finds the lab. Both lie in the lab's own folder, which goes with it also when this process is killed. */
export interface LabFiles {
  readonly clusterFile: string;
  /** Lines of `export NAME='value'`, for `. FILE` in a shell. */
  readonly envFile: string;
  /** Every `${NAME}` of the cluster file, where that file is, and what the commands of the playbook use. */
  readonly env: Readonly<Record<string, string>>;
}

const PRIVATE = 0o600;

function quoted(value: string): string {
  return `'${value.replaceAll("'", `'\\''`)}'`;
}

async function writeOwnClusterFile(lab: Lab): Promise<string> {
  const file = join(lab.internals.warden.dir, 'aisbf-check.yaml');
  await writeFile(file, lab.clusterFile, { mode: PRIVATE });
  return file;
}

/** Writes the cluster file, an environment file and a login for the `mysql` client, all for the owner's eyes only. */
export async function writeLabFiles(lab: Lab, userFile?: UserFile): Promise<LabFiles> {
  const clusterFile = await (userFile === undefined ? writeOwnClusterFile(lab) : writeLabClusterFile(lab, userFile));
  const envFile = join(lab.internals.warden.dir, 'lab.env');
  const mysqlLogin = join(lab.internals.warden.dir, 'my.cnf');
  // With its variables empty, the user's own file cannot be loaded by a command that names it.
  const emptied = Object.fromEntries((userFile?.variables ?? []).map((name) => [name, '']));
  const env = { ...emptied, ...lab.env, ...playbookVariables(lab), MYSQL_LOGIN: mysqlLogin, AISBF_CHECK_CLUSTER: clusterFile };
  const lines = Object.entries(env).map(([name, value]) => `export ${name}=${quoted(value)}\n`);
  await writeFile(mysqlLogin, mysqlClientOptions(lab), { mode: PRIVATE });
  await writeFile(envFile, lines.join(''), { mode: PRIVATE });
  return { clusterFile, envFile, env };
}
