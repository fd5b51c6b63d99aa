import { z } from 'zod';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { readYaml } from '../../cluster-file/yaml-source.js';

const idsSchema = z
  .array(z.looseObject({ id: z.string() }).nullable().catch(null))
  .transform((entries) => entries.flatMap((entry) => (entry === null ? [] : [entry.id])))
  .catch([]);
const namesSchema = z.looseObject({ nodes: idsSchema, routes: idsSchema, identities: idsSchema });

export type ClusterNames = Readonly<Record<'nodes' | 'routes' | 'identities', readonly string[]>>;

const NO_NAMES: ClusterNames = { nodes: [], routes: [], identities: [] };

/** The file may be incomplete, and variables are not resolved because they may be unset. */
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
