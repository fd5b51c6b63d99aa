import { titleValues } from 'aisbf-check/runs';
import type { RunFinding } from '../history/run-summary.js';

const SUSPECT_SEPARATOR = /,(?=(?:node|identity|route|provider|entry|environment|store|setting|everything) )/;

/** Returns the finding id at the start of a fingerprint (`ID: SUSPECT,SUSPECT`) or of a cause key. */
export const findingIn = (fingerprint: string): string => fingerprint.slice(0, fingerprint.indexOf(':'));

const suspectsIn = (fingerprint: string): readonly string[] =>
  fingerprint.slice(`${findingIn(fingerprint)}: `.length).split(SUSPECT_SEPARATOR);

/** Returns the names of the nodes among the suspects of a fingerprint. */
export const nodesIn = (fingerprint: string): readonly string[] =>
  suspectsIn(fingerprint).flatMap((suspect) => (suspect.startsWith('node ') ? suspect.slice('node '.length) : []));

/**
 * Returns a key that is equal for the same cause in different clusters. It ignores the names and number of nodes, which differ between clusters,
 * but keeps the names of providers, routes and users. Unattributed failures are grouped by their checks.
 */
export function causeKey({ fingerprint, title }: Pick<RunFinding, 'fingerprint' | 'title'>): string {
  const id = findingIn(fingerprint);
  const shared = suspectsIn(fingerprint).map((suspect) => (suspect.startsWith('node ') ? 'node' : suspect));
  // A stored history has the checks of a finding only in its title, and the keys of open alerts contain them.
  const checks = id === 'unattributed' ? titleValues(id, title)?.['checks'] : undefined;
  return `${id}: ${[...new Set(shared), checks ?? ''].filter((word) => word !== '').join()}`;
}
