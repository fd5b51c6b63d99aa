import type { Cluster } from '../cluster-file/cluster.js';
import { HOW_TO_LEAVE_LAB, hostOutsideLab } from '../cluster-file/inside-lab.js';
import { UsageError } from './exit-codes.js';

/** @throws {UsageError} if the command is inside a lab, and a run on this cluster would reach another machine */
export function assertStaysInLab(cluster: Cluster, env: NodeJS.ProcessEnv): void {
  const host = hostOutsideLab(cluster, env);
  if (host === undefined) return;
  throw new UsageError(
    `Failed to test ${cluster.file ?? cluster.name}: this command runs in a lab, and ${host} is another machine. Please start the lab with that cluster file (lab --cluster FILE). To test the real cluster, ${HOW_TO_LEAVE_LAB}.`,
  );
}
