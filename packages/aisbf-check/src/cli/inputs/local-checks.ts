import type { Check } from '../../checks/core/check.js';
import { checksFor } from '../../checks/own/load-own-checks.js';
import { allChecks } from '../../checks/registry.js';
import { findClusterFile } from '../../cluster-file/find-cluster-file.js';
import { ClusterFileError } from '../../cluster-file/problem.js';
import type { Io } from '../process/io.js';

/** Checks of one's own lie beside the cluster file; a record can be judged where there is none. */
export async function checksHere(option: string | undefined, io: Io): Promise<readonly Check[]> {
  try {
    return await checksFor(await findClusterFile({ option, env: io.env, cwd: io.cwd }));
  } catch (error) {
    if (error instanceof ClusterFileError && option === undefined) return allChecks;
    throw error;
  }
}
