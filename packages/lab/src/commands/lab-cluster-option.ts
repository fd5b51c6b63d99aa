import { resolve } from 'node:path';
import { plural } from 'aisbf-check/commands';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import { LabUsageError } from '../errors.js';
import type { LabOptions } from '../lab-options.js';
import type { UserFile } from '../user-files/lab-cluster-file.js';
import { planLabFor } from '../user-files/user-lab.js';

export interface UserLab {
  readonly file: UserFile;
  readonly options: LabOptions;
}

interface RelatedOptions {
  readonly release?: string;
  readonly writeCluster?: string;
}

/** `--cluster` comes before the variable by which the lab names its file, so the command would probe the real cluster. */
function namesClusterFile(command: readonly string[], path: string): boolean {
  const words = command.flatMap((word) => word.split(/(?<=^--cluster)=/));
  return words.some((word, index) => words[index - 1] === '--cluster' && resolve(word) === resolve(path));
}

/**
 * Plans the lab of `lab --cluster PATH`, and says what it makes up.
 * @throws where the file or its specs have mistakes, or where the command would reach the file's own addresses
 */
export async function userLabFor(
  path: string,
  { release, writeCluster }: RelatedOptions,
  command: readonly string[],
  say: (line: string) => void,
): Promise<UserLab> {
  if (namesClusterFile(command, path)) {
    throw new LabUsageError(
      `Failed to run the command in the lab: it names ${path}, which has your own addresses. Please remove its --cluster.`,
    );
  }
  if (writeCluster !== undefined && resolve(writeCluster) === resolve(path)) {
    throw new LabUsageError(`Failed to write the lab's cluster file: it would replace ${path}. Please give --write-cluster another path.`);
  }
  const file = { ...(await loadClusterWithoutSecrets(path)), path };
  const { options, madeUp } = planLabFor(release === undefined ? file.cluster : { ...file.cluster, release });
  say(`The command gets a copy of ${path} with the lab's addresses and tokens, and ${plural(file.cluster.specs?.length ?? 0, 'spec')}.`);
  say(`Made up: ${['the providers', ...madeUp].join('; ')}.`);
  const responses = options.script?.length ?? 0;
  if (responses > 0) {
    say(`The fake providers give ${plural(responses, 'response')} taken from your expectations: a pass says nothing about your models.`);
  }
  return { file, options };
}
