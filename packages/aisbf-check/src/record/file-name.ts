export const RECORDS_FOLDER = 'reports';

/** Returns the name of a new record in that folder. */
export function recordFileName(clusterName: string, now: Date): string {
  const safeName = clusterName.replace(/[^A-Za-z0-9._-]+/g, '-');
  return `${safeName}-${now.toISOString().replace(/[:.]/g, '-')}.ndjson`;
}
