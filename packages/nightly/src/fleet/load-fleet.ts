import { basename, dirname, extname, resolve } from 'node:path';
import { type Io, messageOf, shortPath } from 'aisbf-check/commands';
import {
  type Allowance,
  addressesOf,
  type Cluster,
  ClusterFileError,
  loadCluster,
  parseConfiguration,
  readConfigurationText,
  readTokenText,
} from 'aisbf-check/runs';
import { groupBy } from 'es-toolkit';
import { globSync } from 'tinyglobby';
import { type FleetFile, fleetFileSchema } from './fleet-file-schema.js';

export interface FleetMember {
  readonly name: string;
  /** The path of its cluster file, as the user would type it. Absent if the cluster is known only from its run records. */
  readonly file?: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The addresses of its balancer and nodes. Absent if they are unknown. */
  readonly addresses?: readonly string[];
  /** The side effects that checks may have, according to the fleet file. If absent, the cluster file and the command line decide. */
  readonly allow?: readonly Allowance[] | undefined;
  /** Why its cluster file cannot be used. */
  readonly failure?: string;
}

export interface Fleet {
  readonly name: string;
  readonly members: readonly FleetMember[];
  readonly notify?: Cluster['notify'] | undefined;
}

type Env = Readonly<Record<string, string | undefined>>;
type Entry = Omit<FleetFile['clusters'][number], 'file'> & { readonly file?: string };

const FLEET_FILE = { name: 'fleet file', page: 'fleet' };

async function readFleetText(path: string): Promise<string> {
  try {
    return await readConfigurationText(path);
  } catch (cause) {
    const summary = `Failed to read the fleet file ${path}: ${messageOf(cause)}. Please name a readable file.`;
    throw new ClusterFileError(path, [], { cause, summary });
  }
}

/** Later entries add to earlier ones and override them. */
function mergeEntriesByFile({ clusters }: FleetFile): readonly Entry[] {
  const byFile = new Map<string, Entry>();
  for (const { file: files, ...entry } of clusters) {
    // An entry without a file always has a name, which serves as its key.
    if (files === undefined) byFile.set(`${entry.name}`, entry);
    for (const file of files ?? []) {
      const earlierEntry = byFile.get(file);
      byFile.set(file, { ...earlierEntry, ...entry, file, labels: { ...earlierEntry?.labels, ...entry.labels } });
    }
  }
  return [...byFile.values()];
}

/** An invalid cluster file fails only that cluster, and the others still run. */
async function loadMember({ file, name, labels, allow }: Entry, env: Env): Promise<FleetMember> {
  if (file === undefined) return { name: name ?? '', labels };
  const base = { file, allow };
  try {
    const cluster = await loadCluster(file, { ...env });
    return {
      ...base,
      name: name ?? cluster.name,
      addresses: addressesOf(cluster),
      labels: { environment: cluster.environment, ...labels },
    };
  } catch (error) {
    if (!(error instanceof ClusterFileError)) throw error;
    return { ...base, name: name ?? basename(file, extname(file)), labels, failure: error.message };
  }
}

/** Returns a cluster's name as it appears in the file names of its saved runs. Two clusters must differ even in this form. */
const toFileName = (name: string): string => name.replace(/[^A-Za-z0-9._-]+/g, '-');

function requireUniqueNames(path: string, members: readonly FleetMember[]): void {
  const duplicates = Object.values(groupBy(members, ({ name }) => toFileName(name))).find((group) => group.length > 1);
  if (duplicates === undefined) return;
  const files = duplicates.map(({ file }) => file ?? 'an entry without a file').join(' and ');
  const summary = `Failed to read the fleet file ${path}: ${files} have the same name, ${duplicates[0]?.name}. Please give each a name of its own, in its cluster file or in the fleet file.`;
  throw new ClusterFileError(path, [], { summary });
}

export async function loadFleet(path: string, { cwd, env }: Pick<Io, 'cwd' | 'env'>): Promise<Fleet> {
  const folder = resolve(cwd, dirname(path));
  const findFiles = (pattern: string) =>
    globSync(pattern, { cwd: folder, absolute: true, expandDirectories: false })
      .toSorted()
      .map((file) => shortPath(file, cwd));
  const fleetFile = parseConfiguration(await readFleetText(path), {
    path,
    env,
    ...FLEET_FILE,
    readFile: readTokenText,
    schema: (sharedSchemas) => fleetFileSchema(sharedSchemas, findFiles),
  });
  const members = await Promise.all(mergeEntriesByFile(fleetFile).map((entry) => loadMember(entry, env)));
  requireUniqueNames(path, members);
  return { name: fleetFile.name, members, notify: fleetFile.notify };
}
