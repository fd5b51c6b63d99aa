import { resolve } from 'node:path';
import { plural } from 'aisbf-check/commands';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import type { LabOptions, NodeKindName } from '../api/lab-options.js';
import { LabUsageError } from '../support/errors.js';
import type { UserClusterFile } from '../team-files/cluster-file/lab-cluster-file.js';
import { planLabFor } from '../team-files/cluster-file/user-lab.js';

export interface UserLab {
  readonly file: UserClusterFile;
  readonly options: LabOptions;
}

interface RelatedOptions {
  readonly config?: readonly string[];
  readonly nodeKind?: NodeKindName;
  readonly release?: string;
  readonly writeCluster?: string;
}

/** Returns true if the command has `--cluster PATH` with this path. Such a command would ignore the lab and call the real cluster. */
function usesRealClusterFile(command: readonly string[], path: string): boolean {
  // This splits `--cluster=PATH` into two words.
  const words = command.flatMap((word) => word.split(/(?<=^--cluster)=/));
  return words.some((word, index) => words[index - 1] === '--cluster' && resolve(word) === resolve(path));
}

/**
 * The lab invents the details that the user's cluster file does not state, and they are logged.
 * @param command the command that will run in the lab
 * @throws if the file or the test specs that it lists are invalid, or if the command would reach the real addresses in the file
 */
export async function planLabFromClusterFile(
  path: string,
  { config, nodeKind, release, writeCluster }: RelatedOptions,
  command: readonly string[],
  log: (line: string) => void,
): Promise<UserLab> {
  if (usesRealClusterFile(command, path)) {
    throw new LabUsageError(
      `Failed to run the command in the lab: it names ${path}, which has your own addresses. Please remove its --cluster.`,
    );
  }
  if (writeCluster !== undefined && resolve(writeCluster) === resolve(path)) {
    throw new LabUsageError(`Failed to write the lab's cluster file: it would replace ${path}. Please give --write-cluster another path.`);
  }
  const file = { ...(await loadClusterWithoutSecrets(path)), path };
  const { options, notes } = planLabFor(release === undefined ? file.cluster : { ...file.cluster, release }, config, nodeKind);
  log(`The command gets a copy of ${path} with the lab's addresses and tokens, and ${plural(file.cluster.specs?.length ?? 0, 'spec')}.`);
  if (config === undefined) log('Providers and routes are simulated. To test your own routes, add --config DIR.');
  for (const note of notes) log(note);
  if (options.script?.length) log('Providers return what your specs expect, so a pass says nothing about your models.');
  return { file, options };
}
