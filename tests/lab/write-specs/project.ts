import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { aWorkspace, inChildProcess, type Workspace } from '../../cli/command-line.js';

export const FOLDER = 'specs/app';

const CLUSTER = `
entry: { url: "\${EDGE}" }
nodes: [{ id: osl-1, url: "\${NODE}" }]
identities:
  - { id: ops, kind: global, token: "\${OPS_TOKEN}" }
  - { id: desk, kind: user, username: desk, role: admin, token: "\${DESK_TOKEN}" }
  - { id: guest, kind: user, username: guest, token: "\${DESK_TOKEN}" }
specs: [specs/]
`;

/** Returns the project of a team that has its AISBF files and its applications, but no spec. */
export async function aProject(): Promise<Workspace> {
  const project = await aWorkspace(inChildProcess);
  await cp(join(import.meta.dirname, 'team'), project.folder, { recursive: true });
  await project.write('aisbf-check.yaml', CLUSTER);
  return project;
}

export async function writtenFiles({ folder }: Workspace): Promise<Readonly<Record<string, string>>> {
  const names = await readdir(join(folder, FOLDER));
  return Object.fromEntries(await Promise.all(names.map(async (name) => [name, await readFile(join(folder, FOLDER, name), 'utf8')])));
}

/** Sends one chat to the balancer, and one to a node on a path of its own. */
export const PYTHON_APPLICATION = ['python3', 'batch.py'];

export const labWords = (engine: string): readonly string[] =>
  `lab --engine ${engine} --cluster aisbf-check.yaml --config aisbf --write-specs ${FOLDER}`.split(' ');
