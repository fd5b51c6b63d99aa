import { titleValues } from 'aisbf-check/runs';
import type { RunFinding } from '../history/run-summary.js';

const EACH_SUSPECT = /,(?=(?:node|identity|route|provider|entry|environment|store|setting|everything) )/;

/** The id of the finding that a fingerprint, or the key of a cause, is of. */
export const findingIn = (fingerprint: string): string => fingerprint.slice(0, fingerprint.indexOf(':'));

const suspectsIn = (fingerprint: string): readonly string[] => fingerprint.slice(`${findingIn(fingerprint)}: `.length).split(EACH_SUSPECT);

/** Returns the names of the nodes among the suspects of a fingerprint. */
export const nodesIn = (fingerprint: string): readonly string[] =>
  suspectsIn(fingerprint).flatMap((suspect) => (suspect.startsWith('node ') ? suspect.slice('node '.length) : []));

/**
 * Equal for the same cause in several clusters. Nodes have names of their own in each of them, and any number of them may be affected;
 * providers, routes and users of one name are the same everywhere. Failures that correlate with nothing have only their checks in common.
 */
export function causeKey({ fingerprint, title }: Pick<RunFinding, 'fingerprint' | 'title'>): string {
  const id = findingIn(fingerprint);
  const shared = suspectsIn(fingerprint).map((suspect) => (suspect.startsWith('node ') ? 'node' : suspect));
  // A stored history has the checks of a finding only in its title, and the keys of open alerts contain them.
  const checks = id === 'unattributed' ? titleValues(id, title)?.['checks'] : undefined;
  return `${id}: ${[...new Set(shared), checks ?? ''].filter((word) => word !== '').join()}`;
}
