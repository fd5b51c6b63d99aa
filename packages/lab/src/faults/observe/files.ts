import { access, readFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import type { Lab } from '../../lab.js';
import type { LabNode } from '../../lab-parts.js';

const rotationsFileSchema = z.object({
  rotations: z.record(z.string(), z.object({ providers: z.array(z.object({ provider_id: z.string() })) })),
});

/** Reads a file from a node's configuration folder, `HOME/.aisbf`. */
export function readNodeFile(node: LabNode, name: string): Promise<string> {
  return readFile(path.join(node.home, '.aisbf', name), 'utf8');
}

export async function rotationsOnDisk(node: LabNode): Promise<readonly (readonly string[])[]> {
  const { rotations } = rotationsFileSchema.parse(JSON.parse(await readNodeFile(node, 'rotations.json')));
  return Object.values(rotations).map(({ providers }) => providers.map((member) => member.provider_id));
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
