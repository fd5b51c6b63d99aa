import { z } from 'zod';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { readYaml } from '../../cluster-file/yaml-source.js';

/** Parses a list of objects into their ids. Invalid entries are skipped, and an invalid list counts as empty. */
const idsSchema = z
  .array(z.looseObject({ id: z.string() }).nullable().catch(null))
  .transform((entries) => entries.flatMap((entry) => (entry === null ? [] : [entry.id])))
  .catch([]);
const namesSchema = z.looseObject({ nodes: idsSchema, routes: idsSchema, identities: idsSchema });

export type ClusterNames = Readonly<Record<'nodes' | 'routes' | 'identities', readonly string[]>>;

const NO_NAMES: ClusterNames = { nodes: [], routes: [], identities: [] };

/** Reads the ids in a cluster file for shell completion. The file may be incomplete, and variables are not resolved because they may be unset. */
export async function clusterNames(file: string): Promise<ClusterNames> {
  let text: string;
  try {
    text = await readConfigurationText(file);
  } catch {
    // Completion stays silent. The command itself reports what is wrong with the file.
    return NO_NAMES;
  }
  return namesSchema.safeParse(readYaml(text).value).data ?? NO_NAMES;
}
