import type { ResultStatus } from '../model/test-result.js';

export const WORST_FIRST: readonly ResultStatus[] = ['fail', 'unknown', 'not-evaluated', 'pass', 'not-applicable'];

/** Sorts rows by the worst of their results. Rows that tie keep their order. */
export function worstFirst<Row>(rows: readonly Row[], statusesOf: (row: Row) => readonly ResultStatus[]): readonly Row[] {
  // `not-applicable` is last and always matches, so a row without results sorts last.
  const rankOf = (statuses: readonly ResultStatus[]): number =>
    WORST_FIRST.findIndex((status) => status === 'not-applicable' || statuses.includes(status));
  return rows
    .map((row) => ({ row, rank: rankOf(statusesOf(row)) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ row }) => row);
}
