import { existsSync } from 'node:fs';
import { mkdtemp, readdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import type { Cluster } from 'aisbf-check';
import type { ClusterWithoutSecrets } from 'aisbf-check/runs';
import { pick } from 'es-toolkit';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { type ClusterAccount, nodeAccount, tokenReference } from '../files/cluster-document.js';
import type { Lab } from '../lab.js';

/** A user's cluster file, loaded without its secrets. */
export interface UserFile extends ClusterWithoutSecrets {
  readonly path: string;
}

/** These keys contain no address or secret, so they are copied to the lab's file unchanged. */
const KEPT_KEYS = ['authentication', 'consistency', 'limits', 'require', 'budget', 'waivers'];
const FILE_NAME = 'aisbf-check.yaml';
const CUSTOM_CHECKS_FOLDER = 'checks';

const writtenSchema = z.looseObject({ specs: z.array(z.unknown()).optional() });

/** Maps the declared dashboard accounts to the lab. A user's password is their token, and any other account becomes the nodes' built-in one. */
function accountsOf({ dashboards = [] }: Cluster, { spec }: Lab): readonly ClusterAccount[] {
  return dashboards.map(({ id, username }) => {
    const user = spec.identities.find((identity) => identity.username === username);
    return user === undefined ? { ...nodeAccount(spec), id } : { id, kind: 'dashboard', username, password: tokenReference(user) };
  });
}

/** Makes the path in an entry of `specs` absolute, so that failures name the user's own files. */
function absoluteEntry(entry: unknown, folder: string): unknown {
  if (typeof entry !== 'string' || isAbsolute(entry)) return entry;
  if (entry.startsWith('!')) return `!${absoluteEntry(entry.slice(1), folder)}`;
  const path = resolve(folder, entry.replaceAll('\\', '/'));
  // The entry is a glob, so special characters in the folder's name are escaped.
  return existsSync(path) ? path : join(folder.replaceAll(/[*?()[\]{}]/g, '[$&]'), entry);
}

/** Renders the user's file with the lab's addresses and secrets. It copies only listed keys, so no real address can get into it. */
function labClusterText(lab: Lab, { cluster, written, path }: UserFile): string {
  const { specs, ...keys } = writtenSchema.parse(written);
  const { identities, allow, convergence } = lab.internals.cluster.current();
  return stringify({
    ...pick(keys, KEPT_KEYS),
    ...parse(lab.clusterFile),
    identities: [...identities.filter(({ kind }) => kind !== 'dashboard'), ...accountsOf(cluster, lab)],
    routes: cluster.routes
      .filter(({ id }) => lab.spec.routes.some((route) => route.id === id))
      .map(({ listsIdentities, identities: callers, ...route }) => (listsIdentities ? { ...route, identities: callers } : route)),
    convergence: { ...convergence, ...cluster.convergence, inProduction: true },
    allow: [...new Set([...allow, ...cluster.allow])],
    specs: specs?.map((entry) => absoluteEntry(entry, resolve(dirname(path)))),
  });
}

/**
 * Writes the cluster file with which the user's specs and custom checks run in the lab. Symlinks beside it point to the user's checks, and
 * to the files that inline specs may refer to.
 * @returns its path
 */
export async function writeLabClusterFile(lab: Lab, userFile: UserFile): Promise<string> {
  const userFolder = resolve(dirname(userFile.path));
  const folder = await mkdtemp(join(lab.internals.warden.dir, 'cluster-'));
  const hasInlineSpecs = writtenSchema.parse(userFile.written).specs?.some((entry) => typeof entry !== 'string') === true;
  for (const name of await readdir(userFolder)) {
    const isNeeded = name === CUSTOM_CHECKS_FOLDER || (hasInlineSpecs && name.toLowerCase() !== FILE_NAME);
    if (isNeeded) await symlink(join(userFolder, name), join(folder, name));
  }
  const file = join(folder, FILE_NAME);
  await writeFile(file, labClusterText(lab, userFile), { mode: 0o600, flag: 'wx' });
  return file;
}
