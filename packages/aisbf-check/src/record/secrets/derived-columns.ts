import { mapValues, memoize } from 'es-toolkit';
import type { SqlResponse } from '../../model/observation.js';
import { sqlPieces } from '../../model/sql-text.js';
import type { Redactor } from '../redact.js';
import { looksGenerated, secrecyOf } from './secret-names.js';

const TABLE_NAME = /\b(?:FROM|JOIN)\s+[\w.]+|\w+\.(?=[\w*])/gi;
/** With these, a column can hold the values of a column with another name, although it has no alias. */
const RENAMES_COLUMNS = /\b(?:UNION|WITH|JSON_TABLE)\b/i;
const DATE = /^\d{4}-\d\d-\d\d(?: [\d:.]+)?$/;

/** Keeps what can name a column or a JSON field: code, names without their backticks, and JSON paths. */
const namingTextOf = (statement: string): string =>
  sqlPieces(statement)
    .map(({ kind, text }) => {
      if (kind === 'string') return text.charAt(1) === '$' ? text.replaceAll('.', ' ') : "''";
      return kind === 'comment' ? ' ' : text.replaceAll('`', '');
    })
    .join('');

function isPlainColumn(column: string, code: string): boolean {
  if (!/^\w+$/.test(column) || RENAMES_COLUMNS.test(code)) return false;
  const asAlias = new RegExp(String.raw`(?:[)'"]\s*|\w(?<!\b(?:SELECT|DISTINCT|BY))\s+)${column}\s*(?:,|;|$|\bFROM\b)`, 'i');
  const asItem = new RegExp(String.raw`(?:\bSELECT|\bDISTINCT|[,.])\s*(?:${column}|\*)\s*(?:,|\bFROM\b)`, 'i');
  return asItem.test(code) && !asAlias.test(code);
}

/**
 * If a statement names a secret column, this redacts every text that it computes or renames, such as `MAX(token)` or `token AS t`.
 * Redacting too much changes no result, because specs are evaluated first.
 */
export function redactDerivedColumns(statement: string, response: SqlResponse, redactor: Redactor): SqlResponse {
  const code = namingTextOf(statement);
  const secrecies = new Set(code.replace(TABLE_NAME, ' ').match(/\w+/g)?.map(secrecyOf));
  if (!secrecies.has('secret') && !secrecies.has('possible')) return response;
  const isDerived = memoize((column: string) => response.columnTypes?.[column] !== 'decimal' && !isPlainColumn(column, code));
  const mayBeSecret = (text: string): boolean => !DATE.test(text) && (secrecies.has('secret') || text.split(/\s/).some(looksGenerated));
  const rows = response.rows.map((row) =>
    mapValues(row, (cell, column) =>
      typeof cell === 'string' && isDerived(String(column)) && mayBeSecret(cell) ? redactor.field('secret', cell) : cell,
    ),
  );
  return { ...response, rows };
}
