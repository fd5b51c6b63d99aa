import { titleValues } from 'aisbf-check/runs';
import type { RunFinding } from '../history/run-summary.js';

// A fingerprint identifies a finding across runs. It has the form `ID: SUSPECT,SUSPECT`, where a suspect is a component that the finding
// blames, such as `node n3` or `provider alpha`. A cause key has the same form, but identifies a finding across clusters.

const NODE_PREFIX = 'node ';
/** Matches a comma before the kind of a suspect. Other commas are part of a name. */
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
 * Returns a key that is equal for the same cause in different clusters. It ignores the names and number of nodes, which differ between clusters,
 * but keeps the names of providers, routes and users. Failures without a known cause (`unattributed`) are grouped by the checks that failed.
 */
export function causeKey({ fingerprint, title }: Pick<RunFinding, 'fingerprint' | 'title'>): string {
  const id = findingIn(fingerprint);
  const suspects = suspectsIn(fingerprint).map((suspect) => (suspect.startsWith(NODE_PREFIX) ? 'node' : suspect));
  // The checks are parsed from the title, because the history stores them nowhere else. Open alerts are stored under keys that contain them.
  const checks = id === 'unattributed' ? titleValues(id, title)?.['checks'] : undefined;
  const keyParts = [...new Set(suspects), checks].filter(Boolean);
  return `${id}: ${keyParts.join(',')}`;
}
