import { uniqBy } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf, suspectsName } from '../../model/fingerprint.js';
import type { Claim } from '../rule.js';
import { dnsNodeOf } from '../rules/dns-nodes.js';

/** Returns the claims as they were proposed, before any of them replaced another. */
export const originsOf = (claim: Claim): readonly Claim[] =>
  claim.replaced?.length ? uniqBy(claim.replaced.flatMap(originsOf), ({ finding }) => fingerprintOf(finding)) : [claim];

/** The ids of the nodes of a DNS name change with each rollout. So a finding is about `node pods-*`, and a second equal one about `node pods-*2`. */
function createNamer(cluster: Cluster): (claim: Claim) => Pick<Finding, 'about'> {
  const counts = new Map<string, number>();
  return ({ finding: { id, culprits } }) => {
    if (!culprits.some((suspect) => dnsNodeOf(cluster, suspect))) return {};
    const subject = (suffix = ''): string =>
      suspectsName(
        culprits.map((suspect) => {
          const node = dnsNodeOf(cluster, suspect);
          return node === undefined ? suspect : { ...suspect, level: `${node.dns}-*${suffix}` };
        }),
      );
    const key = `${id} ${subject()}`;
    const nth = (counts.get(key) ?? 0) + 1;
    counts.set(key, nth);
    return { about: subject(nth === 1 ? '' : String(nth)) };
  };
}

/** Returns for each claim the fields by which other runs recognize its finding. */
export function identitiesOf(cluster: Cluster, claims: readonly Claim[]): readonly Pick<Finding, 'about' | 'replaces'>[] {
  const [nameClaim, nameOrigin] = [createNamer(cluster), createNamer(cluster)];
  return claims.map((claim) => {
    const origins = originsOf(claim);
    const replaces = origins.map((origin) => fingerprintOf({ ...origin.finding, ...nameOrigin(origin) })).toSorted();
    const isAsProposed = origins.every(({ finding }) => fingerprintOf(finding) === fingerprintOf(claim.finding));
    return { ...nameClaim(claim), ...(!isAsProposed && { replaces }) };
  });
}
