import { plural, type Style, terminalText } from 'aisbf-check/commands';
import { plainTable, wrap } from 'aisbf-check/runs';
import { isWaived } from './causes.js';
import type { ClusterRow, Correlation, FleetCause, FleetDocument } from './fleet-document-schema.js';

export const RESULT_WORDS: Readonly<Record<ClusterRow['verdict'], string>> = {
  pass: 'PASS',
  warn: 'WARN',
  fail: 'FAIL',
  unknown: 'INCONCLUSIVE',
  'not-run': 'NOT RUN',
};
const FIELD_NAME_WIDTH = 13;
const MAX_CLUSTERS = 12;

/** A multi-line reason starts with a count of problems, so its second line is used. */
export const formatReason = (reason: string | null): string => (reason?.split('\n')[1] ?? reason ?? '').trim();

const causeNumber = (index: number): string => `#${index + 1}`;

const ISO_DATE_LENGTH = 'YYYY-MM-DD'.length;
/** The name of an extra label with the date of the run, which matters because stored runs may be old. */
const DATE_LABEL = 'run of';

export const shownLabels = ({ labels, at }: ClusterRow): ClusterRow['labels'] =>
  at === null ? labels : { ...labels, [DATE_LABEL]: at.slice(0, ISO_DATE_LENGTH) };

interface TableOptions {
  /** Shows the dates of the runs even if they are all equal. */
  readonly showsDates?: boolean;
}

/**
 * Splits the labels into two groups. A label whose value differs between clusters becomes a table column; `columns` has its name.
 * A label with only one value is in `common`, as text such as `region eu`. The date of the run is never in `common`.
 */
export function splitLabels(
  clusters: readonly ClusterRow[],
  { showsDates }: TableOptions,
): { readonly columns: readonly string[]; readonly common: readonly string[] } {
  const labelsOfClusters = clusters.map(shownLabels);
  const names = [...new Set(labelsOfClusters.flatMap((labels) => Object.keys(labels)))];
  const valuesOf = (name: string): ReadonlySet<string> => new Set(labelsOfClusters.flatMap((labels) => labels[name] ?? []));
  const columns = names.filter((name) => valuesOf(name).size > 1 || (showsDates && name === DATE_LABEL));
  const commonNames = names.filter((name) => name !== DATE_LABEL && !columns.includes(name));
  return { columns, common: commonNames.map((name) => `${name} ${[...valuesOf(name)][0]}`) };
}

function tableOf({ clusters }: FleetDocument, options: TableOptions): string {
  const { columns, common } = splitLabels(clusters, options);
  const rows = clusters.map((row) => [
    row.cluster,
    RESULT_WORDS[row.verdict],
    ...columns.map((label) => shownLabels(row)[label] ?? ''),
    [...row.causes.map(causeNumber), formatReason(row.reason)].join(' ').trim(),
  ]);
  const table = plainTable(['result', ...columns, 'causes'], rows);
  return common.length === 0 ? table : `${table}\n\n  all: ${common.join(', ')}`;
}

const joinWithAnd = (labels: readonly string[]): string => labels.join(' and ');

export function formatCorrelation({ labels, alternatives, inside, outside }: Correlation): string {
  const alternativesText = alternatives.map((one) => ` (or ${joinWithAnd(one)}: the same clusters)`).join('');
  return `${joinWithAnd(labels)}${alternativesText}: ${inside.affected} of ${plural(inside.of, 'cluster')}; ${outside.affected} of ${outside.of} others`;
}

export function formatAffectedClusters({ clusters, evaluated }: FleetCause, maxNames = MAX_CLUSTERS): string {
  // If the affected nodes have the same names everywhere, the title already names them.
  const nodesDiffer = new Set(clusters.map(({ nodes }) => nodes.join())).size > 1;
  const names = clusters.map(({ cluster, nodes, isWaived }) => {
    const notes = [...(nodesDiffer ? nodes : []), ...(isWaived ? ['waived'] : [])];
    return notes.length === 0 ? cluster : `${cluster} (${notes.join(', ')})`;
  });
  const hiddenCount = names.length - maxNames;
  return `${names.length} of ${evaluated}: ${names.slice(0, maxNames).join(', ')}${hiddenCount > 0 ? ` and ${hiddenCount} more` : ''}`;
}

function colourFor(severity: FleetCause['severity'] | 'waived', style: Style) {
  if (severity === 'waived') return style.dim;
  return severity === 'warning' ? style.yellow : style.red;
}

function causeText(cause: FleetCause, index: number, style: Style, width: number): string {
  const severity = isWaived(cause) ? 'waived' : cause.severity;
  const paint = colourFor(severity, style);
  const field = (label: string, text: string): string =>
    `  ${style.dim(label.padEnd(FIELD_NAME_WIDTH))}${wrap(text, width, FIELD_NAME_WIDTH + 2)}`;
  // The advice in `firstCheck` applies to the first cluster. That cluster is named if the cause affects several.
  const clusterSuffix = cause.clusters.length === 1 ? '' : ` (${cause.clusters[0]?.cluster})`;
  return [
    `${causeNumber(index)}  ${paint(style.bold(severity.toUpperCase()))}  ${style.bold(cause.title)}`,
    field('clusters', formatAffectedClusters(cause)),
    ...cause.correlations.map((one) => field('correlates', `with ${formatCorrelation(one)}`)),
    field('first check', `${cause.firstCheck}${clusterSuffix}`),
    // The command is not wrapped, so that it can be copied.
    ...(cause.next === '' ? [] : [`  ${style.dim('next'.padEnd(FIELD_NAME_WIDTH))}${style.cyan(cause.next)}`]),
    `  ${style.dim('explain'.padEnd(FIELD_NAME_WIDTH))}aisbf-check explain ${cause.finding}`,
  ].join('\n');
}

export function fleetHeadline({ verdict, clusters, causes }: FleetDocument): string {
  const count = (wanted: ClusterRow['verdict']): number => clusters.filter((one) => one.verdict === wanted).length;
  const parts = [
    ...(count('fail') > 0 ? [`${count('fail')} fail`] : []),
    ...(count('unknown') > 0 ? [`${count('unknown')} inconclusive`] : []),
    ...(count('not-run') > 0 ? [`${count('not-run')} not run`] : []),
    ...(count('pass') + count('warn') > 0 ? [`${count('pass') + count('warn')} passed`] : []),
  ];
  return `${RESULT_WORDS[verdict]}  ${plural(clusters.length, 'cluster')}: ${parts.join(', ')}; ${plural(causes.length, 'cause')}`;
}

/** Formats the terminal report: a line for each cluster, each cause once, and the summary last, where it stays visible. It ends with a newline. */
export function fleetText(document: FleetDocument, style: Style, width: number, options: TableOptions = {}): string {
  const causes = document.causes.map((cause, index) => causeText(cause, index, style, width));
  return terminalText(`${[tableOf(document, options), ...causes, fleetHeadline(document)].join('\n\n')}\n`);
}
