import { resolve } from 'node:path';
import { plural } from 'aisbf-check/commands';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import { LabUsageError } from '../support/errors.js';
import type { UserClusterFile } from '../team-files/cluster-file/lab-cluster-file.js';

/** Returns true if the command has `--cluster PATH` with this path. Such a command would ignore the lab and call the real cluster. */
function usesRealClusterFile(command: readonly string[], path: string): boolean {
  // This splits `--cluster=PATH` into two words.
  const words = command.flatMap((word) => word.split(/(?<=^--cluster)=/));
  return words.some((word, index) => words[index - 1] === '--cluster' && resolve(word) === resolve(path));
}

/**
 * Loads the file of `--cluster`, and logs what the command gets of it.
 * @param command the command that will run in the lab
 * @throws if the file or the test specs that it lists are invalid, or if the command would reach the real addresses in the file
 */
export async function loadClusterOption(
  path: string,
  { writeCluster }: { readonly writeCluster?: string },
  command: readonly string[],
  log: (line: string) => void,
): Promise<UserClusterFile> {
  if (usesRealClusterFile(command, path)) {
    throw new LabUsageError(
      `Failed to run the command in the lab: it names ${path}, which has your own addresses. Please remove its --cluster.`,
    );
  }
  if (writeCluster !== undefined && resolve(writeCluster) === resolve(path)) {
    throw new LabUsageError(`Failed to write the lab's cluster file: it would replace ${path}. Please give --write-cluster another path.`);
  }
  const file = { ...(await loadClusterWithoutSecrets(path)), path };
  log(`The command gets a copy of ${path} with the lab's addresses and tokens, and ${plural(file.cluster.specs?.length ?? 0, 'spec')}.`);
  log('The copy allows spends, mutates and harm. A run without harm stops calling a failing provider, so it may report less.');
  return file;
}
