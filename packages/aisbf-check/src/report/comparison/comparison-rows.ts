import { type Comparison, unacceptedDifferences } from '../../changes/against/comparison.js';
import { differenceText } from '../../changes/against/differences.js';
import { gapLines } from '../../changes/against/gaps.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { plural } from '../../model/plural.js';
import type { Inconclusive } from '../inconclusive.js';
import { oneLine } from '../one-line.js';

export interface ComparisonRow {
  /** `shared` labels a database or Redis that both clusters use. `unused` labels a difference that the user accepted but that no longer occurs. */
  readonly label: 'differs' | 'accepted' | 'expected' | 'shared' | 'equal' | 'not seen' | 'not compared' | 'unused' | 'note';
  readonly text: string;
}

const MAX_ROW_LENGTH = 1_000;

function outcomeText(comparison: Comparison): string {
  const { differences, equal, notCompared } = comparison;
  const unaccepted = unacceptedDifferences(comparison).length;
  if (differences.length > 0)
    return `${plural(differences.length, 'difference')}, ${unaccepted === 0 ? 'none' : unaccepted} to accept or undo`;
  if (equal.length === 0) return 'no topic could be compared in full';
  return notCompared.length === 0 ? 'no difference' : 'no difference in what was compared';
}

export function comparisonTitle(comparison: Comparison): string {
  const { source, readAt } = comparison;
  const dateAndMinute = readAt.slice(0, 'YYYY-MM-DDTHH:MM'.length).replace('T', ' ');
  return oneLine(`Compared with ${source} as of ${dateAndMinute} UTC: ${outcomeText(comparison)}`);
}

export function comparisonRows(comparison: Comparison): readonly ComparisonRow[] {
  const { differences, shared, equal, notSeen = [], notCompared, unusedAcceptances, notes } = comparison;
  const labelled = (label: ComparisonRow['label'], texts: readonly string[]): readonly ComparisonRow[] =>
    texts.map((text) => ({ label, text: oneLine(text, MAX_ROW_LENGTH) }));
  const textsWithStatus = (wanted: 'unaccepted' | 'accepted' | 'expected'): readonly string[] =>
    differences.filter(({ status }) => status === wanted).map(({ text, reason }) => (reason === undefined ? text : `${text} (${reason})`));
  return [
    ...labelled('differs', textsWithStatus('unaccepted')),
    ...labelled('not compared', gapLines(notCompared)),
    ...labelled('accepted', textsWithStatus('accepted')),
    ...labelled('expected', textsWithStatus('expected')),
    ...labelled(
      'shared',
      shared.map(({ text, isAllowed }) => (isAllowed ? `${text} (allowed: both cluster files have the same environment)` : text)),
    ),
    ...labelled('equal', equal.length === 0 ? [] : [equal.join(', ')]),
    ...labelled('not seen', notSeen.length === 0 ? [] : [`${notSeen.join(', ')}: these may differ`]),
    ...labelled(
      'unused',
      unusedAcceptances.map(
        (accepted) => `this accepted difference no longer occurs, so remove it: ${differenceText(accepted, comparison)}`,
      ),
    ),
    ...labelled('note', notes),
  ];
}

export function acceptInstruction({ file = 'the cluster file', acceptedDifferences }: Cluster): string {
  if (acceptedDifferences === undefined) return `To accept them, add these lines to ${file} and write your reasons:`;
  const placement = acceptedDifferences.length === 0 ? 'in place of the empty acceptedDifferences' : 'to the list acceptedDifferences';
  return `To accept them, add these lines ${placement} in ${file} and write your reasons:`;
}

/** The option `--against` stands in for a check id. */
export function inconclusiveComparison(comparison: Comparison | undefined): readonly Inconclusive[] {
  const gaps = comparison?.notCompared.filter(({ effect }) => effect === 'inconclusive') ?? [];
  const [first] = gaps;
  if (first === undefined) return [];
  const hint = 'Run aisbf-check doctor on its cluster file. If a record lacks responses, give --against the cluster file instead.';
  return [{ check: '--against', testCases: 0, reason: first.reason, hint }];
}
