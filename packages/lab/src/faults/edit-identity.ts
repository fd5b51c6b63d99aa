import type { ClusterDocument, ClusterIdentity } from '../files/cluster-document.js';

/** Returns a copy of the cluster file in which `change` is applied to the identity with that name. */
export function editIdentity(
  document: ClusterDocument,
  name: string,
  change: (identity: ClusterIdentity) => ClusterIdentity,
): ClusterDocument {
  return {
    ...document,
    identities: document.identities.map((identity) =>
      identity.kind !== 'dashboard' && identity.id === name ? change(identity) : identity,
    ),
  };
}

/** Returns the cluster file's entry for the identity with that name. */
export function findDeclaredIdentity(document: ClusterDocument, name: string): ClusterIdentity {
  const found = document.identities.find((identity): identity is ClusterIdentity => identity.kind !== 'dashboard' && identity.id === name);
  if (found === undefined) throw new Error(`Failed to find the identity ${name} in the lab's cluster file. Please report this.`);
  return found;
}
