/**
 * True if the test cases must yield the probes of a revision before this one. That is so when an older record is judged, and when a live
 * run sends older probes to a lab that replays their responses.
 * `PROBE_REVISION` is the revision of today's runs.
 */
export const predatesRevision = ({ probeRevision }: { readonly probeRevision?: number }, revision: number): boolean =>
  probeRevision !== undefined && probeRevision < revision;
