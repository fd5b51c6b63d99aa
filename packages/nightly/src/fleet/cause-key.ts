import { titleValues } from 'aisbf-check/runs';
import type { RunFinding } from '../history/run-summary.js';

// A fingerprint identifies a finding across runs. It has the form `ID: SUSPECT,SUSPECT`, where a suspect is a component that the finding
// blames, such as `node n3` or `provider alpha`. A cause key has the same form, but identifies a finding across clusters.

const NODE_PREFIX = 'node ';
/** Matches a comma between two suspects, which is followed by a suspect's kind. Any other comma is part of a name. */
const SUSPECT_SEPARATOR = /,(?=(?:node|identity|route|provider|entry|environment|store|setting|everything) )/;

/** Returns the finding id at the start of a fingerprint or cause key. */
export const findingIn = (fingerprint: string): string => fingerprint.slice(0, fingerprint.indexOf(':'));

const suspectsIn = (fingerprint: string): readonly string[] =>
  fingerprint.slice(`${findingIn(fingerprint)}: `.length).split(SUSPECT_SEPARATOR);

/** Returns the names of the nodes among the suspects of a fingerprint. */
export const nodesInFingerprint = (fingerprint: string): readonly string[] =>
  suspectsIn(fingerprint)
    .filter((suspect) => suspect.startsWith(NODE_PREFIX))
    .map((suspect) => suspect.slice(NODE_PREFIX.length));

/**
 * Returns a key that is equal for the same cause in different clusters. The key omits the names and number of nodes, which differ between
 * clusters: `ID: node n1,node n3,provider alpha` becomes `ID: node,provider alpha`.
 */
export function causeKey({ fingerprint, title }: Pick<RunFinding, 'fingerprint' | 'title'>): string {
  const id = findingIn(fingerprint);
  const suspects = suspectsIn(fingerprint).map((suspect) => (suspect.startsWith(NODE_PREFIX) ? 'node' : suspect));
  // The finding `unattributed` reports failures without a known cause. Its key also contains the failed checks, and must keep doing so,
  // because open alerts are stored under that key. The history has these checks only in the title, so they are parsed from the title.
  const failedChecks = id === 'unattributed' ? titleValues(id, title)?.['checks'] : undefined;
  const keyParts = [...new Set(suspects), failedChecks].filter(Boolean);
  return `${id}: ${keyParts.join(',')}`;
}
