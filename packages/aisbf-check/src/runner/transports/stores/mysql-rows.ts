import type { FieldPacket } from 'mysql2/promise';
import type { Row, SqlResponse } from '../../../model/observation.js';

function toRecordableValue(value: unknown): string | number | null {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? null : value.toISOString();
  if (Buffer.isBuffer(value)) return value.toString('utf8');
  return JSON.stringify(value);
}

export function toRecordableRow(raw: object, keptColumns?: readonly string[]): Row {
  const entries = Object.entries(raw).filter(([column]) => keptColumns?.includes(column) ?? true);
  return Object.fromEntries(entries.map(([column, value]: [string, unknown]) => [column, toRecordableValue(value)]));
}

type ColumnType = 'decimal' | 'json' | 'bit';

/** The numbers are those of MySQL's protocol. */
const COLUMN_TYPES: Readonly<Record<number, ColumnType>> = { 0: 'decimal', 16: 'bit', 245: 'json', 246: 'decimal' };

/** MariaDB sends JSON as text, and names the format beside the type. */
const typeOf = (field: FieldPacket): ColumnType | undefined =>
  field.extendedFormat === 'json' ? 'json' : COLUMN_TYPES[field.columnType ?? -1];

function toTypedValue(value: unknown, type: ColumnType | undefined): Row[string] {
  if (type === 'bit' && Buffer.isBuffer(value)) return Number.parseInt(value.toString('hex'), 16);
  return type === 'json' && value !== null ? JSON.stringify(value) : toRecordableValue(value);
}

export function toTypedTable(rawRows: readonly object[], fields: readonly FieldPacket[]): Pick<SqlResponse, 'rows' | 'columnTypes'> {
  const types = new Map(fields.map((field) => [field.name, typeOf(field)]));
  const rows = rawRows.map((raw) =>
    Object.fromEntries(Object.entries(raw).map(([column, value]: [string, unknown]) => [column, toTypedValue(value, types.get(column))])),
  );
  const typed = [...types].flatMap(([column, type]) => (type === 'decimal' || type === 'json' ? [[column, type] as const] : []));
  return typed.length === 0 ? { rows } : { rows, columnTypes: Object.fromEntries(typed) };
}
