import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { findUpSync } from 'find-up-simple';
import { z } from 'zod';
import { withOwnBuild } from '../../../api/with-own-build.js';
import { upstreamNames } from '../../../components/providers/upstream-hosts.js';
import { assumptionsSchema, providerRuleSchema } from '../../../components/replay/replay.js';
import type { LabOptions } from '../../../model/lab-options.js';
import { LabUsageError } from '../../../support/errors.js';
import { addressesIn } from '../../../team-files/aisbf-config/lab-copy.js';
import { parseEntry, readFolders, withConfig } from '../../../team-files/aisbf-config/with-config.js';
import type { LabSpec, WrittenSpec } from '../../../topology/spec.js';
import { labFileSchema } from '../lab-file.js';
import { listedChatModels } from './assumptions.js';
import { nodeKindFor } from './node-kind.js';
import { testedFindingSchema } from './run-checks.js';

export const DATA_FILE = 'regression.json';

const recordedProviderSchema = providerRuleSchema.omit({ nodes: true }).extend({
  /** The digest of the recorded endpoint. A node whose files name another endpoint does not get the response. */
  endpoint: z.string().optional(),
});

const recordedSchema = labFileSchema.omit({ faults: true, replay: true }).extend({
  providers: z.array(recordedProviderSchema),
  assumptions: assumptionsSchema.optional(),
  /** Plain chats that declare the routes on which checks chat. They have no test of their own. */
  specsForChecks: z.array(z.record(z.string(), z.unknown())).optional(),
  /** The findings that have a test, by their fingerprints. */
  findings: z.record(z.string(), testedFindingSchema).optional(),
});

export type RecordedProvider = z.infer<typeof recordedProviderSchema>;
export type RecordedCluster = z.infer<typeof recordedSchema>;

export interface LabOnFilesOptions extends Pick<LabOptions, 'engine' | 'nodeKind' | 'python'> {
  /** The folders of `--config`. A relative one is looked up in `from` and its parents, and then in the working directory. */
  readonly config: readonly string[];
  readonly from: string;
  /** They replace the specs of `recorded`. */
  readonly specs?: readonly WrittenSpec[];
  /** The cluster and its providers, as `aisbf-check reproduce --config` writes them. */
  readonly recorded: unknown;
}

/** A test is shared, so it holds no address. */
export const endpointDigest = (endpoint: string): string => createHash('sha256').update(endpoint).digest('hex').slice(0, 12);

/** Returns a function that lists the nodes whose files give a provider the recorded endpoint. */
export function createEndpointFinder(config: readonly string[], spec: LabSpec): (rule: RecordedProvider) => string[] {
  const { shared, byNode } = readFolders(config, spec, 'fake');
  const nodes = spec.nodes.map(({ id }) => id);
  return (rule) =>
    nodes.filter((node) =>
      addressesIn(byNode[node] ?? shared).some(({ id, endpoint }) => id === rule.provider && endpointDigest(endpoint) === rule.endpoint),
    );
}

function findFolder(entry: string, from: string): string {
  const { node, folder } = parseEntry(entry);
  const file = findUpSync(`${folder}/providers.json`, { cwd: from });
  return `${node === undefined ? '' : `${node}=`}${file === undefined ? folder : resolve(file, '..')}`;
}

function parseRecordedCluster(read: () => unknown): RecordedCluster {
  try {
    return recordedSchema.parse(read());
  } catch (cause) {
    const why = cause instanceof z.ZodError ? z.prettifyError(cause).replaceAll('\n', ' ') : String(cause);
    throw new LabUsageError(`Failed to read the recorded cluster: ${why}. Please write the test again with reproduce.`, { cause });
  }
}

/** @throws {LabUsageError} if the file is no regression.json */
export const readRecordedCluster = (path: string): RecordedCluster =>
  parseRecordedCluster(() => JSON.parse(new TextDecoder().decode(readFileSync(path))));

/**
 * Returns the options of a lab that runs your AISBF files as they are now, with the providers of a run record.
 * Without `nodeKind`, it takes released nodes if they are installed and the files have a setting that fake nodes ignore.
 * @throws {LabUsageError} if a folder is missing, or if AISBF would reject a file
 */
export function labOnFiles({ config, from, specs, recorded, ...given }: LabOnFilesOptions): LabOptions {
  const options = withOwnBuild(given);
  const data = parseRecordedCluster(() => recorded);
  const { undeclared, upstreamHeader, script = [], providers, assumptions, specsForChecks = [] } = data;
  const allSpecs = [...(specs ?? data.spec.specs ?? []), ...specsForChecks];
  const folders = config.map((entry) => findFolder(entry, from));
  const stores = (['mysql', 'redis'] as const).filter((store) => !undeclared.includes(store));
  const { nodeKind, python, release = data.spec.release } = options;
  // A lab has no real provider to protect, so it sends a spec even after a provider has failed.
  const spec = withConfig({ ...data.spec, release, specs: allSpecs, allowsHarm: true }, folders, { nodeKind, python, stores });
  const nodesOf = createEndpointFinder(folders, spec);
  const rules = providers.map((rule) => (rule.endpoint === undefined ? rule : { ...rule, nodes: nodesOf(rule) }));
  // A node with another endpoint has a fake provider of its own, named `PROVIDER@NODE`.
  const upstreamsOf = (id: string) => upstreamNames(spec).filter((name) => name === id || name.startsWith(`${id}@`));
  const models = assumptions?.models && [...assumptions.models, ...listedChatModels(spec)];
  const replay = { ...(rules.length > 0 && { providers: rules }), ...(assumptions && { assumptions: { ...assumptions, models } }) };
  return {
    ...options,
    nodeKind: nodeKind ?? nodeKindFor(spec),
    shape: { spec, undeclared },
    upstreamHeader,
    script: script.flatMap((rule) =>
      rule.when?.provider === undefined
        ? rule
        : upstreamsOf(rule.when.provider).map((provider) => ({ ...rule, when: { ...rule.when, provider } })),
    ),
    ...(Object.keys(replay).length > 0 && { replay }),
  };
}
