import { parseDocument } from 'yaml';

/**
 * Returns the cluster file without a minimum observation time. By default a run that may spend lasts 10 seconds, to see nodes that go down
 * and come back. Tests of those faults use the unchanged file.
 */
export function observedBriefly(clusterFile: string): string {
  const document = parseDocument(clusterFile);
  document.setIn(['limits', 'observeMs'], 0);
  return document.toString();
}
