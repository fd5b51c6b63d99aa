import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { shellQuote } from '../generated-files/shell-quote.js';
import { writeClusterFile } from '../generated-files/write-cluster-file.js';
import { yamlText } from '../generated-files/yaml-text.js';
import type { Lab } from '../model/lab.js';
import { type UserClusterFile, writeLabClusterFile } from '../team-files/cluster-file/lab-cluster-file.js';
import type { LabOrigin } from './lab-origin.js';
import { mysqlClientOptions, playbookVariables } from './playbook-variables.js';

/** The files through which a command finds the lab. They are in the lab's folder, which is removed even if this process is killed. */
export interface LabFiles {
  readonly clusterFile: string;
  /** Lines of `export NAME='value'`, for `. FILE` in a shell. */
  readonly envFile: string;
  /** The command's environment: the cluster file's path, the secrets for that file, and the variables of AISBF's debugging playbook. */
  readonly env: Readonly<Record<string, string>>;
}

const OWNER_ONLY_MODE = 0o600;

const labFolder = (lab: Lab): string => lab.internals.watchdog.dir;

export const defaultClusterText = (lab: Lab, origin: LabOrigin): string => `${lab.clusterFile}${yamlText({ lab: origin })}`;

async function writeDefaultClusterFile(lab: Lab, origin: LabOrigin): Promise<string> {
  const text = defaultClusterText(lab, origin);
  const file = join(labFolder(lab), 'aisbf-check.yaml');
  if (lab.spec.specs === undefined) await writeFile(file, text, { mode: OWNER_ONLY_MODE });
  else await writeClusterFile(file, parse(text));
  return file;
}

/**
 * Writes the cluster file, an environment file and a login file for the `mysql` client. Only the owner can read them.
 * @param userFile the user's real cluster file, if the lab imitates that cluster; the lab then writes a copy with its own addresses
 */
export async function writeLabFiles(lab: Lab, origin: LabOrigin, userFile?: UserClusterFile): Promise<LabFiles> {
  const clusterFile = await (userFile === undefined
    ? writeDefaultClusterFile(lab, origin)
    : writeLabClusterFile(lab, userFile, { origin }));
  const envFile = join(labFolder(lab), 'lab.env');
  const mysqlLogin = join(labFolder(lab), 'my.cnf');
  // The variables of the user's real cluster file are emptied, so that an application cannot reach the real cluster with them.
  const emptied = Object.fromEntries((userFile?.variables ?? []).map((name) => [name, '']));
  // The second variable tells commands that they are inside a lab, even if the user changes the first.
  const clusterVariables = { AISBF_CHECK_CLUSTER: clusterFile, AISBF_LAB_CLUSTER: clusterFile };
  const env = { ...emptied, ...lab.env, ...playbookVariables(lab, userFile?.variables), MYSQL_LOGIN: mysqlLogin, ...clusterVariables };
  const lines = Object.entries(env).map(([name, value]) => `export ${name}=${shellQuote(value)}\n`);
  await writeFile(mysqlLogin, mysqlClientOptions(lab), { mode: OWNER_ONLY_MODE });
  await writeFile(envFile, lines.join(''), { mode: OWNER_ONLY_MODE });
  return { clusterFile, envFile, env };
}
