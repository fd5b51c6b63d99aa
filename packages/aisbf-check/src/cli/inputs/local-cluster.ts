import { dirname } from 'node:path';
import { z } from 'zod';
import type { ClusterPlaces } from '../../cluster-file/addresses.js';
import { findClusterFile } from '../../cluster-file/find-cluster-file.js';
import { splitNodeEntries } from '../../cluster-file/node-entries.js';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { expandShortForms } from '../../cluster-file/short-forms.js';
import { resolveHttpUrl } from '../../cluster-file/value-sources.js';
import { valueLimitProblem } from '../../cluster-file/yaml-limits.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Io } from '../process/io.js';

/**
 * Reads only the name and addresses from the local cluster file.
 * This is enough for commands that work on past runs, so those commands also work without tokens or with a partly invalid file.
 *
 * @returns undefined if there is no such file, or it declares no cluster
 */
export async function clusterHere({ env, cwd }: Pick<Io, 'env' | 'cwd'>, option?: string): Promise<ClusterPlaces | undefined> {
  try {
    const file = await findClusterFile({ option, env, cwd });
    // Resolving an address needs no file, so `readFile` is a stub.
    const sources = { env, folder: dirname(file), readFile: () => '' };
    const url = z.string().transform((rawUrl) => {
      const resolved = resolveHttpUrl(rawUrl, sources);
      return resolved.ok ? resolved.value : rawUrl;
    });
    const target = z.object({ url, host: z.string().exactOptional() });
    const node = target.extend({ id: z.string(), url: url.exactOptional(), dns: url.exactOptional() });
    const schema = z
      .object({ name: z.string(), entry: target.exactOptional(), nodes: z.array(node) })
      .transform((places) => ({ ...places, ...splitNodeEntries(places.nodes) }));
    const yaml = readYaml(await readConfigurationText(file));
    const value = expandShortForms(yaml.value ?? {});
    const exceedsLimits = valueLimitProblem(value) !== undefined;
    return exceedsLimits ? undefined : schema.safeParse(value).data;
  } catch {
    // Commands that need the file report its errors themselves.
    return undefined;
  }
}
