export type Row = Readonly<Record<string, unknown>>;

// Rows are not validated: only the history writes them, and validation would cost 10% of the run time.
export const text = (row: Row, column: string): string => String(row[column]);
export const textOrNull = (row: Row, column: string): string | null => (row[column] === null ? null : text(row, column));
export const number = (row: Row, column: string): number => Number(row[column]);
export const flag = (row: Row, column: string): boolean => row[column] === 1;

export function oneOf<T extends string>(row: Row, column: string, values: readonly [T, ...T[]]): T {
  return values.find((value) => value === row[column]) ?? values[0];
}

export const SEVERITIES = ['critical', 'error', 'warning'] as const;
