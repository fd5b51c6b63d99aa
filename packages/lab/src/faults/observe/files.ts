import { access, readFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';

// A team's files may hold values of any type.
const fieldsSchema = z.record(z.string(), z.unknown()).catch({});
const membersSchema = z.object({ providers: z.array(z.object({ provider_id: z.unknown() })) }).catch({ providers: [] });

type RouteFile = 'providers.json' | 'rotations.json' | 'autoselect.json';

/** Reads a file from a node's configuration folder, `HOME/.aisbf`. */
export function readNodeFile(node: LabNode, name: string): Promise<string> {
  return readFile(path.join(node.home, '.aisbf', name), 'utf8');
}

async function entriesOnDisk(node: LabNode, file: RouteFile): Promise<Readonly<Record<string, unknown>>> {
  const content = fieldsSchema.parse(JSON.parse(await readNodeFile(node, file)));
  return file === 'autoselect.json' ? content : fieldsSchema.parse(content[path.basename(file, '.json')]);
}

/** Lists the ids of the providers, rotations or autoselects that a node's file defines. */
export const idsOnDisk = async (node: LabNode, file: RouteFile): Promise<readonly string[]> => Object.keys(await entriesOnDisk(node, file));

/** Returns the ids of the members of each rotation. */
export async function rotationsOnDisk(node: LabNode): Promise<readonly (readonly string[])[]> {
  const rotations = Object.values(await entriesOnDisk(node, 'rotations.json'));
  return rotations.map((rotation) => membersSchema.parse(rotation).providers.map((member) => String(member.provider_id)));
}

export async function nodeHasFile(lab: Lab, node: LabNode, file: string): Promise<boolean> {
  // A container may have only a copy of the home folder.
  const container = lab.internals.docker?.node(node.spec.id).docker.container();
  if (container?.alive() === true) return (await container.exec(['ls', file])).code === 0;
  return access(file).then(
    () => true,
    () => false,
  );
}
