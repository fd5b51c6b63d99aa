import { type Comparison, unacceptedDifferences } from '../../changes/against/comparison.js';
import { differenceText } from '../../changes/against/differences.js';
import { gapLines } from '../../changes/against/gaps.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Inconclusive } from '../inconclusive.js';
import { oneLine } from '../one-line.js';
import { plural } from '../words.js';

/** One labelled line in the report of `gate --against`, which compares a cluster with a reference cluster. */
export interface ComparisonRow {
  /** `shared` is a database or Redis that both clusters use. `unused` is an accepted difference that no longer occurs. */
  readonly label: 'differs' | 'accepted' | 'expected' | 'shared' | 'equal' | 'not compared' | 'unused' | 'note';
  readonly text: string;
}

const MAX_ROW_LENGTH = 1_000;

function outcomeText(comparison: Comparison): string {
  const { differences, equal, notCompared } = comparison;
  const unaccepted = unacceptedDifferences(comparison).length;
  if (differences.length > 0)
    return `${plural(differences.length, 'difference')}, ${unaccepted === 0 ? 'none' : unaccepted} to accept or undo`;
  // A topic is an area of the configuration, such as providers or users.
  if (equal.length === 0) return 'no topic could be compared in full';
  return notCompared.length === 0 ? 'no difference' : 'no difference in what was compared';
}

export function comparisonTitle(comparison: Comparison): string {
  const { source, readAt } = comparison;
  const dateAndMinute = readAt.slice(0, 'YYYY-MM-DDTHH:MM'.length).replace('T', ' ');
  return oneLine(`Compared with ${source} as of ${dateAndMinute} UTC: ${outcomeText(comparison)}`);
}

/** Returns the rows that every report format shows for a comparison, failures first. */
export function comparisonRows(comparison: Comparison): readonly ComparisonRow[] {
  const { differences, shared, equal, notCompared, unusedAcceptances, notes } = comparison;
  const rows = (label: ComparisonRow['label'], texts: readonly string[]): readonly ComparisonRow[] =>
    texts.map((text) => ({ label, text: oneLine(text, MAX_ROW_LENGTH) }));
  const withStatus = (wanted: 'unaccepted' | 'accepted' | 'expected'): readonly string[] =>
    differences.filter(({ status }) => status === wanted).map(({ text, reason }) => (reason === undefined ? text : `${text} (${reason})`));
  return [
    ...rows('differs', withStatus('unaccepted')),
    ...rows('not compared', gapLines(notCompared)),
    ...rows('accepted', withStatus('accepted')),
    ...rows('expected', withStatus('expected')),
    ...rows(
      'shared',
      shared.map(({ text, isAllowed }) => (isAllowed ? `${text} (allowed: both cluster files have the same environment)` : text)),
    ),
    ...rows('equal', equal.length === 0 ? [] : [equal.join(', ')]),
    ...rows(
      'unused',
      unusedAcceptances.map(
        (accepted) => `this accepted difference no longer occurs, so remove it: ${differenceText(accepted, comparison)}`,
      ),
    ),
    ...rows('note', notes),
  ];
}

/** Returns the sentence that introduces the YAML lines with which the user can accept the differences. */
export function acceptInstruction({ file = 'the cluster file', acceptedDifferences }: Cluster): string {
  if (acceptedDifferences === undefined) return `To accept them, add these lines to ${file} and write your reasons:`;
  const position = acceptedDifferences.length === 0 ? 'in place of the empty' : 'to the list';
  return `To accept them, add these lines ${position} acceptedDifferences in ${file} and write your reasons:`;
}

/** Returns an entry for the document's `inconclusive` list if a required topic could not be compared. */
export function inconclusiveComparison(comparison: Comparison | undefined): readonly Inconclusive[] {
  const gaps = comparison?.notCompared.filter(({ effect }) => effect === 'inconclusive') ?? [];
  const [first] = gaps;
  if (first === undefined) return [];
  const hint = 'Run aisbf-check doctor on its cluster file. If a record lacks responses, give --against the cluster file instead.';
  return [{ check: '--against', testCases: 0, reason: first.reason, hint }];
}
