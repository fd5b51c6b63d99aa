import { groupBy, sortBy } from 'es-toolkit';
import { periodOf } from '../../model/change-lines.js';
import type { ClusterChange } from '../../model/finding.js';
import { plural } from '../../model/plural.js';

export interface ComparedRun {
  readonly record: string | null;
  readonly at: string;
  readonly exitCode: number;
}

export interface ChangesDocument {
  readonly version: 1;
  readonly cluster: string;
  readonly before: ComparedRun;
  readonly after: ComparedRun;
  readonly changes: readonly ClusterChange[];
}

function runLine(label: string, { record, at, exitCode }: ComparedRun): string {
  const startTime = at.slice(0, 'YYYY-MM-DDThh:mm'.length).replace('T', ' ');
  return `${label.padEnd('before'.length)}  ${startTime} UTC, exit code ${exitCode}, ${record}`;
}

export function changesText({ cluster, before, after, changes }: ChangesDocument): string {
  const headline =
    changes.length === 0 ? `No change in ${cluster}, as far as both runs tested it` : `${plural(changes.length, 'change')} in ${cluster}`;
  const periods = Object.entries(groupBy(changes, (change) => periodOf(change))).flatMap(([period, changesInPeriod]) => [
    period,
    ...sortBy(changesInPeriod, ['text']).map(({ text }) => `  ${text}`),
    '',
  ]);
  return [headline, '', ...periods, runLine('before', before), runLine('after', after), ''].join('\n');
}
