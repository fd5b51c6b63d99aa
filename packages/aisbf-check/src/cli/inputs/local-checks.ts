import { loadBuiltInAndOwnChecks } from '../../checks/own/load-own-checks.js';
import { allChecks } from '../../checks/registry.js';
import { findClusterFile } from '../../cluster-file/find-cluster-file.js';
import { ClusterFileError } from '../../cluster-file/problem.js';
import type { Check } from '../../engine/check.js';
import type { Io } from '../process/io.js';

/**
 * Returns the built-in checks and the custom checks beside the cluster file. If no file is named or found, it returns only the built-in
 * ones, so that a run record can be evaluated without a cluster file.
 * @param option the value of `--cluster`
 */
export async function checksHere(option: string | undefined, io: Io): Promise<readonly Check[]> {
  try {
    return await loadBuiltInAndOwnChecks(await findClusterFile({ option, env: io.env, cwd: io.cwd }));
  } catch (error) {
    if (error instanceof ClusterFileError && option === undefined) return allChecks;
    throw error;
  }
}
