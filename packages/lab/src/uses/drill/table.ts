/** Reduces the cells to what a reader needs: each route with its own providers, and a spec only where it differs from its route. */
import { groupBy, maxBy, uniq, zip } from 'es-toolkit';
import { type DrillCell, type DrillReport, type DrillRow, isProviderOutage, type Outage } from './report.js';

const MIN_SHOWN_MS = 2000;
const MAX_NAMED = 3;
const FAILURE_WORDS = { 'no-answer': 'no answer', expectation: 'wrong answer', error: 'error' } as const;
const COLUMNS = [
  ['provider', 'down'],
  ['provider-429', '429'],
  ['provider-hang', 'hangs'],
] as const;

export interface Table {
  /** The headings, without that of the first column. */
  readonly columns: readonly string[];
  readonly lines: readonly (readonly string[])[];
}

/** Names the first items, and counts the rest. */
export function shortList(items: readonly string[]): string {
  return items.length <= MAX_NAMED + 1 ? items.join(', ') : `${items.slice(0, MAX_NAMED).join(', ')} and ${items.length - MAX_NAMED} more`;
}

/** The result alone, by which cells are compared. */
function resultText({ status, failure = 'error', httpStatus = 0, streamed, dropped }: DrillCell): string {
  if (status !== 'fail') return status === 'pass' ? '✓' : '?';
  if (dropped !== undefined) return `✗ ${dropped} dropped`;
  return `✗ ${streamed ? 'streams ' : ''}${httpStatus >= 400 ? httpStatus : FAILURE_WORDS[failure]}`;
}

const markedText = (cell: DrillCell): string =>
  cell.required && cell.status === 'fail' ? `✗!${resultText(cell).slice(1)}` : resultText(cell);

function cellText(cell: DrillCell): string {
  const { status, servedBy = [], latencyMs = 0 } = cell;
  if (status !== 'pass') return markedText(cell);
  const providers = uniq(servedBy.map((member) => member.split('/')[0])).join(',');
  return ['✓', providers, latencyMs < MIN_SHOWN_MS ? '' : `${Math.round(latencyMs / 1000)} s`].filter(Boolean).join(' ');
}

/** Whether a cell says more than the same cell of the row's route. */
export function isOwnResult({ rows }: DrillReport, row: DrillRow, cell: DrillCell): boolean {
  const route = rows.find(({ name }) => name === row.sameRouteAs);
  const ofRoute = route?.cells.find(({ outage }) => outage === cell.outage);
  return (
    ofRoute === undefined || resultText(ofRoute) !== resultText(cell) || (cell.required && !ofRoute.required && cell.status === 'fail')
  );
}

export const measuredRows = ({ rows }: DrillReport): readonly DrillRow[] =>
  rows.filter(({ healthy, cells }) => healthy.status === 'pass' && cells.length > 0);

/** The name of an outage is that of its provider and one more word. */
const providerNameOf = ({ name }: Outage): string => name.slice(0, name.lastIndexOf(' '));

function linesOf(report: DrillReport, row: DrillRow): readonly (readonly string[])[] {
  const cells = zip(report.outages, row.cells).filter(([outage]) => isProviderOutage(outage));
  const byProvider = uniq([...row.providers, ...cells.filter(([, { status }]) => status !== 'pass').map(([{ target }]) => target)])
    .map((provider) => cells.filter(([{ target }]) => target === provider))
    .filter((ofProvider) => ofProvider.some(([, cell]) => isOwnResult(report, row, cell)))
    .map((ofProvider) => ({
      names: uniq(ofProvider.map(([outage]) => providerNameOf(outage))),
      texts: COLUMNS.flatMap(([kind]) => ofProvider.filter(([outage]) => outage.kind === kind).map(([, cell]) => cellText(cell))),
    }));
  const hasTick = row.cells.some(({ status }) => status === 'pass');
  const mode = row.otherMode !== undefined && hasTick ? ` (${row.otherMode.streamed ? 'plain' : 'streams'} only)` : '';
  return Object.values(groupBy(byProvider, ({ texts }) => JSON.stringify(texts))).map((alike, index) => [
    index === 0 ? `${row.sameRouteAs === undefined ? '' : '  '}${row.label}${mode}` : '',
    shortList(alike.flatMap(({ names }) => names)),
    ...(alike[0]?.texts ?? []),
  ]);
}

export function providerTable(report: DrillReport): Table {
  const words = COLUMNS.filter(([kind]) => report.outages.some((outage) => outage.kind === kind)).map(([, word]) => word);
  const routeOf = ({ name, sameRouteAs }: DrillRow): number => report.rows.findIndex((row) => row.name === (sameRouteAs ?? name));
  const rows = report.rows.toSorted((left, right) => routeOf(left) - routeOf(right));
  const lines = rows.flatMap((row) => {
    const { label, healthy, cells, sameRouteAs } = row;
    if (cells.length === 0) return [];
    if (healthy.status === 'pass') return linesOf(report, row);
    if (healthy.standIns === undefined || sameRouteAs !== undefined) return [];
    return [[label, `stub ${shortList(healthy.standIns)}`, ...words.map(() => '?')]];
  });
  return { columns: ['provider', ...words], lines: words.length === 0 ? [] : lines };
}

/** One line for each outage of a node or store. It names only the rows that differ from the majority. */
export function sharedOutageLines(report: DrillReport): readonly string[] {
  const rows = measuredRows(report);
  const outages = report.outages.filter((outage) => !isProviderOutage(outage));
  const width = Math.max(0, ...outages.map(({ name }) => name.length));
  const but = rows.length < report.rows.filter(({ cells }) => cells.length > 0).length ? ' that have a result' : '';
  return outages.flatMap(({ name }) => {
    const own = rows.flatMap((row) =>
      row.cells.filter((cell) => cell.outage === name && isOwnResult(report, row, cell)).map((cell) => ({ label: row.label, cell })),
    );
    const groups = Object.entries(groupBy(own, ({ cell }) => markedText(cell)));
    const majority = maxBy(groups, ([text, group]) => group.length + Number(text === '✓') / 2);
    if (majority === undefined) return [];
    const exceptions = groups
      .filter((group) => group !== majority)
      .map(([text, group]) => `${text} for ${shortList(group.map(({ label }) => label))}`);
    const slowest = Math.max(...own.map(({ cell }) => (cell.status === 'pass' ? (cell.latencyMs ?? 0) : 0)));
    const time = slowest < MIN_SHOWN_MS ? '' : ` (a chat takes up to ${Math.round(slowest / 1000)} s)`;
    const rest = `${majority[0]} for all${exceptions.length === 0 ? '' : ' others'}${but}`;
    return [`${name.padEnd(width)}  ${[...exceptions, rest].join('; ')}${time}`];
  });
}
