import type { RunFinding } from '../history/run-summary.js';

// A cause key has the form of a fingerprint, `ID: SUSPECT,SUSPECT`, but identifies a finding across clusters.

const NODE_PREFIX = 'node ';
/** Matches a comma between two suspects, which is followed by a suspect's kind. Any other comma is part of a name. */
const SUSPECT_SEPARATOR = /,(?=(?:node|identity|route|provider|entry|environment|store|setting|everything) )/;

export const findingIn = (fingerprint: string): string => fingerprint.slice(0, fingerprint.indexOf(':'));

const suspectsIn = (fingerprint: string): readonly string[] =>
  fingerprint.slice(`${findingIn(fingerprint)}: `.length).split(SUSPECT_SEPARATOR);

export const nodesInFingerprint = (fingerprint: string): readonly string[] =>
  suspectsIn(fingerprint)
    .filter((suspect) => suspect.startsWith(NODE_PREFIX))
    .map((suspect) => suspect.slice(NODE_PREFIX.length));

const MAX_CHECKS_IN_KEY = 3;

/** Lists checks in a cause key. Open alerts are stored under their key, so this format must never change. */
const checksInKey = (checks: readonly string[]): string =>
  checks.length <= MAX_CHECKS_IN_KEY ? checks.join(', ') : `${checks[0]} and ${checks.length - 1} other checks`;

/** Older versions stored the failed checks of `unattributed` only in its title. This pattern is frozen: it must not follow today's title. */
const checksInLegacyTitle = (title: string): string | undefined =>
  /^\d+ failures? in (.+) do(?:es)? not correlate with any component$/.exec(title)?.[1];

/**
 * Returns a key that is equal for the same cause in different clusters. The key omits the names and number of nodes, which differ between
 * clusters: `ID: node n1,node n3,provider alpha` becomes `ID: node,provider alpha`.
 */
export function causeKey({ fingerprint, title, failedChecks }: Pick<RunFinding, 'fingerprint' | 'title' | 'failedChecks'>): string {
  const id = findingIn(fingerprint);
  const suspects = suspectsIn(fingerprint).map((suspect) => (suspect.startsWith(NODE_PREFIX) ? 'node' : suspect));
  const keyParts = [...new Set(suspects)].filter(Boolean);
  // The finding `unattributed` reports failures without a known cause, so its key also contains the failed checks.
  if (id === 'unattributed') {
    const checks = failedChecks === undefined ? checksInLegacyTitle(title) : checksInKey(failedChecks);
    if (checks !== undefined) keyParts.push(checks);
  }
  return `${id}: ${keyParts.join(',')}`;
}
