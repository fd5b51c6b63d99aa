import { terminalText } from '../../report/terminal-text.js';
import { assessOnItsDay } from '../../run/assess.js';
import { readNamedRecord } from '../../run/stored/named-record.js';
import { checksHere } from '../inputs/local-checks.js';
import type { Io } from '../process/io.js';
import { compareRuns } from './compare-runs.js';
import { comparisonText } from './comparison-text.js';

export async function runCompare(
  [before, after]: readonly [string, string],
  { cluster, json }: { readonly cluster?: string; readonly json?: true },
  io: Io,
): Promise<void> {
  const checks = await checksHere(cluster, io);
  const assessRecord = async (path: string) => assessOnItsDay(await readNamedRecord(path, io.cwd), checks, { recordPath: path });
  const comparison = compareRuns(await assessRecord(before), await assessRecord(after));
  io.stdout.write(json ? `${JSON.stringify({ version: 1, ...comparison }, null, 2)}\n` : terminalText(comparisonText(comparison)));
  const hasNewUnwaivedFinding = comparison.added.some(({ waived }) => waived === null);
  io.end(hasNewUnwaivedFinding ? 1 : 0);
}
