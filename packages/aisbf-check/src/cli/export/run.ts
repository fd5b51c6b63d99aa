import { writeFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { messageOf } from '../../model/message-of.js';
import { plural } from '../../model/plural.js';
import { keepOutOfGit } from '../../record/keep-out-of-git.js';
import { OutputError } from '../../run/exit-codes.js';
import { readNamedRecord } from '../../run/stored/named-record.js';
import { checksHere } from '../inputs/local-checks.js';
import { shortPath } from '../output/short-path.js';
import type { Io } from '../process/io.js';
import { exportRecord } from './export-record.js';
import { publicWords } from './public-words.js';

const OWNER_ONLY_MODE = 0o600;
const OPTIONAL_EXTENSION = /(\.ndjson)?$/;

export interface ExportOptions {
  /** The file to write. */
  readonly out?: string;
  /** The cluster file whose folder has the user's custom checks. */
  readonly cluster?: string;
}

/**
 * Runs `aisbf-check export`: it writes an anonymised copy of a run record, and prints the path of that copy.
 * @example `aisbf-check export run.ndjson` writes `run.export.ndjson`.
 */
export async function runExport(path: string, { out, cluster }: ExportOptions, io: Io): Promise<void> {
  const record = await readNamedRecord(path, io.cwd);
  const file = resolve(io.cwd, out ?? path.replace(OPTIONAL_EXTENSION, '.export.ndjson'));
  const checks = await checksHere(cluster, io);
  const { text, replaced, storedResultCount, hasSameFindings } = exportRecord(record, checks, {
    words: publicWords(),
    name: basename(file),
    now: io.now(),
  });
  try {
    keepOutOfGit(file, io.cwd);
    await writeFile(file, text, { mode: OWNER_ONLY_MODE });
  } catch (cause) {
    throw new OutputError(`Failed to write the export ${file}: ${messageOf(cause)}. Please name a file that can be written (--out FILE).`, {
      cause,
    });
  }
  const storedNote = storedResultCount === 0 ? '' : `, ${plural(storedResultCount, 'result')} stored`;
  io.stderr.write(`${replaced} words and addresses replaced${storedNote}. Please look through the file before you pass it on.\n`);
  if (!hasSameFindings) io.stderr.write('The export does not lead to all findings of the record: their evidence is not in it.\n');
  io.stdout.write(`${shortPath(file, io.cwd)}\n`);
}
