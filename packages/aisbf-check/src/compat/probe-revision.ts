/**
 * True while a record is judged whose run sent the probes of a revision before this one. Its test cases must yield those probes again.
 * `PROBE_REVISION` is the revision of today's runs.
 */
export const predatesRevision = ({ probeRevision }: { readonly probeRevision?: number }, revision: number): boolean =>
  probeRevision !== undefined && probeRevision < revision;
