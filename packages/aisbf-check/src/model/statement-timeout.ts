/** The error numbers with which a server reports that it stopped a statement at its time limit. */
export const STATEMENT_TIMEOUT = { mariadb: 1969, mysql: 3024 } as const;

export const isStatementTimeout = (errorNumber: number | undefined): boolean =>
  errorNumber === STATEMENT_TIMEOUT.mariadb || errorNumber === STATEMENT_TIMEOUT.mysql;
