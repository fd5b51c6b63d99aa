/** Matches MySQL's errors for a missing table or column (1054, 1109, 1146). The error names match on servers that do not use English too. */
const MISSING_TABLE_OR_COLUMN = /\bER_(BAD_FIELD_ERROR|UNKNOWN_TABLE|NO_SUCH_TABLE)\b|^Unknown (column|table) |^Table '.*' doesn't exist/;

export const isMissingTableOrColumnError = (message: string | undefined): boolean =>
  message !== undefined && MISSING_TABLE_OR_COLUMN.test(message);
