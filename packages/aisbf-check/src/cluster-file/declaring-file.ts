import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { ClusterFileError } from './problem.js';
import { readConfigurationText, whyUnreadable } from './read-text.js';
import { readYaml, type YamlSource } from './yaml-source.js';

export interface ClusterSource {
  readonly file: string;
  readonly yaml: YamlSource;
  /** The working directory. A relative `file` starts there, and so do the paths of specs in messages and records. */
  readonly cwd: string;
}

/** @throws {ClusterFileError} if the file cannot be read */
export async function readClusterSource(file: string, cwd: string): Promise<ClusterSource> {
  const text = await readConfigurationText(resolve(cwd, file)).catch((cause: unknown) => {
    throw new ClusterFileError(file, [], {
      cause,
      summary: `Failed to read the cluster file ${file}: ${whyUnreadable(cause)}. Please name a readable file (--cluster FILE).`,
    });
  });
  return { file, yaml: readYaml(text), cwd };
}

const labCopySchema = z.object({ copyOf: z.string().min(1) });

/** Returns the file that declares the tests of a cluster: its cluster file, or the user's file if that is a lab's copy. */
export async function declaringFileOf(source: ClusterSource): Promise<ClusterSource> {
  const copyOf = labCopySchema.safeParse(source.yaml.value).data?.copyOf;
  return copyOf === undefined ? source : readClusterSource(resolve(source.cwd, dirname(source.file), copyOf), source.cwd);
}
