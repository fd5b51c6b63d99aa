import { sumBy } from 'es-toolkit';
import type { FirstWord } from './first-finding.js';

const SLOWEST_ROWS = 10;

const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1] ?? 0;
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`.padStart(9);
const rowOf = ({ name, firstMs, endMs }: Pick<FirstWord, 'name' | 'firstMs' | 'endMs'>): string =>
  `${seconds(firstMs)}${seconds(endMs)}  ${name}`;

/** Formats the time to the first finding as a table: one row for each fault, the longest wait of the slowest ones, and the totals. */
export function firstWordText(all: readonly FirstWord[]): string {
  const found = all.filter(({ isFound }) => isFound).toSorted((a, b) => a.firstMs - b.firstMs);
  const [firsts, ends] = [found.map(({ firstMs }) => firstMs), found.map(({ endMs }) => endMs)];
  const loads = all.flatMap(({ load }) => load ?? []);
  const total = (name: string, share: number): string => rowOf({ name, firstMs: quantile(firsts, share), endMs: quantile(ends, share) });
  const takenBack = all.flatMap((run) => run.takenBack.map((fingerprint) => `taken back: ${run.name}: ${fingerprint}`));
  return [
    '    first      end',
    ...found.slice(0, -SLOWEST_ROWS).map(rowOf),
    ...found.slice(-SLOWEST_ROWS).map((one) => `${rowOf(one)}, longest wait: ${one.waitedFor}`),
    '',
    total(`median of ${found.length} faults, recorded at load ${quantile(loads, 0.5)}`, 0.5),
    total('nine of ten', 0.9),
    '',
    ...all.flatMap(({ name, wrong }) => wrong.map((one) => `wrong at the end: ${name}: ${one}`)),
    ...takenBack,
    `${all.length} records, ${sumBy(all, ({ early }) => early.length)} findings said early, ${takenBack.length} taken back`,
  ].join('\n');
}
