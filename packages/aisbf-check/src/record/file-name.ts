export const RECORDS_FOLDER = 'reports';

const prefixOf = (clusterName: string): string => `${clusterName.replace(/[^A-Za-z0-9._-]+/g, '-')}-`;

/** Returns the name of a new record in that folder. */
export const recordFileName = (clusterName: string, now: Date): string =>
  `${prefixOf(clusterName)}${now.toISOString().replace(/[:.]/g, '-')}.ndjson`;

const TIME_AND_EXTENSION = /\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-\d{3}Z\.ndjson$/;

export const hasRecordTime = (name: string): boolean => TIME_AND_EXTENSION.test(name);

/** Returns false for a name that a user chose, for example by renaming a record or with `--record`. */
export const isRecordFileName = (clusterName: string, name: string): boolean =>
  name.replace(TIME_AND_EXTENSION, '') === prefixOf(clusterName);
