import { dirname } from 'node:path';
import { z } from 'zod';
import type { ClusterPlaces } from '../../cluster-file/addresses.js';
import { findClusterFile } from '../../cluster-file/find-cluster-file.js';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { expandShortForms } from '../../cluster-file/short-forms.js';
import { resolveHttpUrl } from '../../cluster-file/value-sources.js';
import { valueLimitProblem } from '../../cluster-file/yaml-limits.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Io } from '../process/io.js';

/**
 * Name and addresses of the cluster whose file is here, for commands that only look at past runs: they need neither its tokens nor a file without
 * mistakes.
 *
 * @returns undefined where there is no such file, or it names no cluster
 */
export async function clusterHere({ env, cwd }: Pick<Io, 'env' | 'cwd'>, option?: string): Promise<ClusterPlaces | undefined> {
  try {
    const file = await findClusterFile({ option, env, cwd });
    const sources = { env, folder: dirname(file), readFile: () => '' };
    const url = z.string().transform((written) => {
      const resolved = resolveHttpUrl(written, sources);
      return resolved.ok ? resolved.value : written;
    });
    const place = z.object({ url, host: z.string().exactOptional() });
    const schema = z.object({ name: z.string(), entry: place.exactOptional(), nodes: z.array(place.extend({ id: z.string() })) });
    const value = expandShortForms(readYaml(await readConfigurationText(file)).value ?? {});
    return valueLimitProblem(value) === undefined ? schema.safeParse(value).data : undefined;
  } catch {
    // Whoever needs the file says what is wrong with it.
    return undefined;
  }
}
