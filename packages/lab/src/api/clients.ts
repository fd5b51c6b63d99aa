import type { ClientOptions } from 'fake-aisbf';
import { findDeclaredIdentity } from '../faults/helpers/edit-identity.js';
import { tokenOf } from '../generated-files/secrets.js';
import type { Lab, TargetOptions } from '../model/lab.js';
import { chooseById } from '../support/choose-by-id.js';
import type { SpecIdentity } from '../topology/spec.js';
import { parseOptions, targetOptionsSchema } from './options.js';

/** The default is the first global identity, because a global token can call every global route. */
function findIdentity(identities: readonly SpecIdentity[], id: string | undefined): SpecIdentity {
  const fallback = identities.find(({ kind }) => kind === 'global') ?? identities[0];
  return chooseById('identity', id ?? fallback?.id ?? '', identities);
}

/** The identity of the staging node is used only if it is named. */
export function identityToken({ spec, internals }: Lab, id: string | undefined): string {
  const identities = id === undefined ? spec.identities : [...spec.identities, spec.stagingIdentity];
  return tokenOf(internals.secrets, findIdentity(identities, id).id);
}

/** Reads the cluster file, because a few faults and variations change the addresses and credentials there. */
export function clientOptions(lab: Lab, id: string | undefined, options: TargetOptions = {}): ClientOptions {
  const { on } = parseOptions('clientOptions', targetOptionsSchema, options);
  const cluster = lab.internals.cluster.current();
  // The cluster file lists nodes under their names, which can differ from their ids in the lab.
  const nodeName = on === undefined ? undefined : chooseById('node', on, lab.spec.nodes).name;
  const { url } = nodeName === undefined ? cluster.entry : chooseById('node', nodeName, cluster.nodes);
  const { username, token } = findDeclaredIdentity(cluster, findIdentity(lab.spec.identities, id).name);
  return {
    baseURL: username === undefined ? `${url}/api/v1` : `${url}/api/u/${encodeURIComponent(username)}`,
    // The cluster file may hold a reference to a variable, `${NAME}`, in place of the token.
    apiKey: token.replace(/^\$\{(\w+)\}$/, (reference, name: string) => lab.env[name] ?? reference),
  };
}
