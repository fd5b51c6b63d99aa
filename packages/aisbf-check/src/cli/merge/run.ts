import { resolve } from 'node:path';
import type { RunRecord } from '../../record/events.js';
import { mergeRecords } from '../../record/merge-records.js';
import { RecordError } from '../../record/record-error.js';
import { assertEnoughHeapToEvaluate, RecordTooLarge } from '../../record/record-limits.js';
import { runEvents } from '../../record/run-events.js';
import { RecordWriter } from '../../record/writer.js';
import { UsageError } from '../../run/exit-codes.js';
import { readNamedRecord } from '../../run/stored/named-record.js';
import { type JudgeOptions, judgeAndReport } from '../judge/run.js';
import { shortPath } from '../output/short-path.js';
import { checkWritable } from '../output/writable.js';
import type { Io } from '../process/io.js';

export interface MergeOptions extends JudgeOptions {
  readonly record?: string;
}

function mergeOrThrow(records: readonly RunRecord[]): RunRecord {
  try {
    assertEnoughHeapToEvaluate(records);
    return mergeRecords(records);
  } catch (error) {
    if (error instanceof RecordTooLarge) throw new UsageError(`Failed to make the merged record: ${error.message}`, { cause: error });
    // The user named the records, so records that cannot be merged are a usage error.
    if (error instanceof RecordError) throw new UsageError(error.message, { cause: error });
    throw error;
  }
}

export async function runMerge(paths: readonly string[], options: MergeOptions, io: Io): Promise<void> {
  if (paths.length < 2)
    throw new UsageError(
      'Failed to merge: only one record was given. Please name those of all shards or vantage points, or use judge for one.',
    );
  const outputPath = options.record === undefined ? undefined : resolve(io.cwd, options.record);
  if (outputPath !== undefined) checkWritable('merged run record', '--record FILE', outputPath);
  if (paths.some((path) => resolve(io.cwd, path) === outputPath))
    throw new UsageError(`Failed to merge: ${options.record} is one of the records to read. Please name another file with --record FILE.`);
  const records: RunRecord[] = [];
  for (const path of paths) records.push(await readNamedRecord(path, io.cwd));
  const record = mergeOrThrow(records);
  if (outputPath !== undefined) {
    using writer = new RecordWriter(outputPath);
    for (const event of runEvents(record)) writer.write(event);
  }
  await judgeAndReport(record, outputPath === undefined ? undefined : shortPath(outputPath, io.cwd), options, io);
}
