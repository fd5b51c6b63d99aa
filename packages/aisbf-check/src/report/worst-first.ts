import { WORST_FIRST } from '../engine/results.js';
import type { ResultStatus } from '../model/test-result.js';

export function worstFirst<Row>(rows: readonly Row[], statusesOf: (row: Row) => readonly ResultStatus[]): readonly Row[] {
  const rankOf = (statuses: readonly ResultStatus[]): number => {
    const rank = WORST_FIRST.findIndex((status) => statuses.includes(status));
    return rank === -1 ? WORST_FIRST.indexOf('not-applicable') : rank;
  };
  return rows
    .map((row) => ({ row, rank: rankOf(statusesOf(row)) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ row }) => row);
}
