import { parseDocument } from 'yaml';

/** Removes the permissions from a cluster file, so that a run only reads. */
export function readOnly(clusterFile: string): string {
  const document = parseDocument(clusterFile);
  document.delete('allow');
  return document.toString();
}
