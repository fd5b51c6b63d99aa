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

/** Keys without an address or a secret, which hold in a lab as they are written. */
const KEPT_KEYS = ['authentication', 'consistency', 'limits', 'require', 'budget', 'waivers'];
const FILE_NAME = 'aisbf-check.yaml';
const OWN_CHECKS = 'checks';

const writtenSchema = z.looseObject({ specs: z.array(z.unknown()).optional() });

/** A user logs in with the token as the password. Any other account is the one in the nodes' own files. */
function accountsOf({ dashboards = [] }: Cluster, { spec }: Lab): readonly ClusterAccount[] {
  return dashboards.map(({ id, username }) => {
    const user = spec.identities.find((identity) => identity.username === username);
    return user === undefined ? { ...nodeAccount(spec), id } : { id, kind: 'dashboard', username, password: tokenReference(user) };
  });
}

/** The entry of `specs` with an absolute path, so that failures name the user's own files. */
function absoluteEntry(entry: unknown, folder: string): unknown {
  if (typeof entry !== 'string' || isAbsolute(entry)) return entry;
  if (entry.startsWith('!')) return `!${absoluteEntry(entry.slice(1), folder)}`;
  const path = resolve(folder, entry.replaceAll('\\', '/'));
  // The name of the folder is no part of a glob.
  return existsSync(path) ? path : join(folder.replaceAll(/[*?()[\]{}]/g, '[$&]'), entry);
}

/** The user's file with the addresses and secrets of the lab. It is built from a list of keys, so no address of the user's can get into it. */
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
 * Writes the cluster file with which the user's specs and own checks run in the lab. Links beside it lead to the user's own checks, and
 * to the files that specs in place may name.
 * @returns its path
 */
export async function writeLabClusterFile(lab: Lab, userFile: UserFile): Promise<string> {
  const userFolder = resolve(dirname(userFile.path));
  const folder = await mkdtemp(join(lab.internals.warden.dir, 'cluster-'));
  const hasSpecsInPlace = writtenSchema.parse(userFile.written).specs?.some((entry) => typeof entry !== 'string') === true;
  for (const name of await readdir(userFolder)) {
    const isNeeded = name === OWN_CHECKS || (hasSpecsInPlace && name.toLowerCase() !== FILE_NAME);
    if (isNeeded) await symlink(join(userFolder, name), join(folder, name));
  }
  const file = join(folder, FILE_NAME);
  await writeFile(file, labClusterText(lab, userFile), { mode: 0o600, flag: 'wx' });
  return file;
}
