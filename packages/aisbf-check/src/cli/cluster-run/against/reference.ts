import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { configurationSnapshotOf } from '../../../changes/against/snapshot.js';
import { allChecks } from '../../../checks/registry.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { HOW_TO_LEAVE_LAB, labCopyOf } from '../../../cluster-file/inside-lab.js';
import { loadClusterFile } from '../../../cluster-file/load.js';
import { whyUnreadable } from '../../../cluster-file/read-text.js';
import { withProxy } from '../../../cluster-file/with-proxy.js';
import type { ConfigurationSnapshot } from '../../../model/configuration-snapshot.js';
import { withForwardSlashes } from '../../../model/paths.js';
import { readStart } from '../../../record/reader.js';
import { assessOnItsDay } from '../../../run/assess.js';
import { UsageError } from '../../../run/exit-codes.js';
import { assertStaysInLab } from '../../../run/stay-in-lab.js';
import { readNamedRecord } from '../../../run/stored/named-record.js';
import { isExport } from '../../../run/stored/stored-runs.js';
import type { RunCommandOptions } from '../../options/run-options.js';
import { shortPath } from '../../output/short-path.js';
import type { Io } from '../../process/io.js';

export interface Reference {
  readonly source: string;
  readonly cluster: Cluster;
  /** The cluster's configuration, if the source is a run record. In that case no request is sent to the cluster. */
  readonly recorded?: ConfigurationSnapshot;
}

async function isRecord(source: string, { cwd }: Io): Promise<boolean> {
  const path = resolve(cwd, source);
  const stats = await stat(path).catch((cause: unknown) => {
    throw new UsageError(`Failed to read --against ${source}: ${whyUnreadable(cause)}. Please name a cluster file or a run record.`, {
      cause,
    });
  });
  if (stats.isDirectory())
    throw new UsageError(`Failed to read --against ${source}: it is a folder. Please name a cluster file or a run record.`);
  // Only a regular file is inspected. A pipe can be read only once, so it is assumed to hold a cluster file.
  return path.endsWith('.ndjson') || (stats.isFile() && (await readStart(path)) !== undefined);
}

async function recordedReference(source: string, io: Io): Promise<Reference> {
  const record = await readNamedRecord(source, io.cwd);
  const { cluster, compared } = record.started;
  if (isExport(record.started))
    throw new UsageError(
      `Failed to compare with ${source}: an export has placeholders for names and values. Please name the record itself.`,
    );
  // If the recorded run used `--against` too, its record already holds a snapshot of the tested cluster. Otherwise the snapshot is built by
  // evaluating the record.
  const snapshot = compared?.candidate ?? configurationSnapshotOf(assessOnItsDay(record, allChecks).view);
  return { source, cluster, recorded: snapshot };
}

export async function loadReference(option: string, { proxy, record, plan }: RunCommandOptions, io: Io): Promise<Reference> {
  const source = withForwardSlashes(option);
  if (record !== undefined && resolve(io.cwd, record) === resolve(io.cwd, source))
    throw new UsageError(`Failed to compare with ${source}: --record would overwrite it. Please name another file with --record FILE.`);
  if (await isRecord(source, io)) return recordedReference(source, io);
  if ((await labCopyOf(source, io)) !== undefined)
    throw new UsageError(
      `Failed to compare with ${source}: this command runs in a lab, for which that file stands. Please name a run record of the real cluster, or ${HOW_TO_LEAVE_LAB}.`,
    );
  const cluster = await loadClusterFile(shortPath(resolve(io.cwd, source), io.cwd), io);
  if (!plan) assertStaysInLab({ ...cluster, file: source }, io.env);
  return { source, cluster: withProxy(cluster, proxy, io.env) };
}
