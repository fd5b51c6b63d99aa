import type { ClusterDocument, ClusterIdentity } from '../../generated-files/cluster-document.js';

// These helpers cover the identities that have an API token, so they skip dashboard logins.

/** Returns a copy of the cluster file in which `change` is applied to the identity with that id. */
export function editIdentity(
  clusterFile: ClusterDocument,
  id: string,
  change: (identity: ClusterIdentity) => ClusterIdentity,
): ClusterDocument {
  return {
    ...clusterFile,
    identities: clusterFile.identities.map((identity) =>
      identity.kind !== 'dashboard' && identity.id === id ? change(identity) : identity,
    ),
  };
}

/** Returns the cluster file's entry for the identity with that id. */
export function findDeclaredIdentity(clusterFile: ClusterDocument, id: string): ClusterIdentity {
  const found = clusterFile.identities.find((identity): identity is ClusterIdentity => identity.kind !== 'dashboard' && identity.id === id);
  if (found === undefined) throw new Error(`Failed to find the identity ${id} in the lab's cluster file. Please report this.`);
  return found;
}
