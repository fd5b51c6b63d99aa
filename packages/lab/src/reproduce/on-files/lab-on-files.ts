import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { allChecks } from 'aisbf-check';
import { findUpSync } from 'find-up-simple';
import { z } from 'zod';
import { addressesIn } from '../../config/lab-copy.js';
import { parseEntry, readFolders, withConfig } from '../../config/with-config.js';
import { LabUsageError } from '../../errors.js';
import type { Lab } from '../../lab.js';
import type { LabOptions } from '../../lab-options.js';
import { providerRuleSchema } from '../../replay/replay.js';
import { runChecksOnLab } from '../../score/diagnose-lab.js';
import type { LabSpec, WrittenSpec } from '../../spec/spec.js';
import { upstreamNames } from '../../upstreams/upstream-hosts.js';
import { labFileSchema } from '../lab-file.js';
import { isSpecCase, SPECS_CHECK } from '../spec-failures.js';

const recordedProviderSchema = providerRuleSchema.omit({ nodes: true }).extend({
  /** The digest of the recorded endpoint. A node whose files name another endpoint does not get the response. */
  endpoint: z.string().optional(),
});

const recordedSchema = labFileSchema.omit({ faults: true, replay: true }).extend({ providers: z.array(recordedProviderSchema) });

export type RecordedProvider = z.infer<typeof recordedProviderSchema>;
export type RecordedCluster = z.infer<typeof recordedSchema>;

export interface LabOnFilesOptions extends Pick<LabOptions, 'engine' | 'nodeKind'> {
  /** The folders of `--config`. A relative one is looked up in `from` and its parents, and then in the working directory. */
  readonly config: readonly string[];
  readonly from: string;
  readonly specs: readonly WrittenSpec[];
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

/**
 * Returns the options of a lab that runs your AISBF files as they are now, with the providers of a run record.
 * @throws {LabUsageError} if a folder is missing, or if AISBF would reject a file
 */
export function labOnFiles({ config, from, specs, recorded, ...options }: LabOnFilesOptions): LabOptions {
  const { data, error } = recordedSchema.safeParse(recorded);
  if (data === undefined) {
    const why = z.prettifyError(error).replaceAll('\n', ' ');
    throw new LabUsageError(`Failed to read the recorded cluster: ${why}. Please write the test again with reproduce.`, { cause: error });
  }
  const { undeclared, upstreamHeader, script = [], providers } = data;
  const folders = config.map((entry) => findFolder(entry, from));
  const stores = (['mysql', 'redis'] as const).filter((store) => !undeclared.includes(store));
  // A lab has no real provider to protect, so it sends a spec even after a provider has failed.
  const spec = withConfig({ ...data.spec, specs, allowsHarm: true }, folders, { nodeKind: options.nodeKind, stores });
  const nodesOf = createEndpointFinder(folders, spec);
  const rules = providers.map((rule) => (rule.endpoint === undefined ? rule : { ...rule, nodes: nodesOf(rule) }));
  // A node with another endpoint has a fake provider of its own, named `PROVIDER@NODE`.
  const upstreamsOf = (id: string) => upstreamNames(spec).filter((name) => name === id || name.startsWith(`${id}@`));
  return {
    ...options,
    shape: { spec, undeclared },
    upstreamHeader,
    script: script.flatMap((rule) =>
      rule.when?.provider === undefined
        ? rule
        : upstreamsOf(rule.when.provider).map((provider) => ({ ...rule, when: { ...rule.when, provider } })),
    ),
    ...(rules.length > 0 && { replay: { providers: rules } }),
  };
}

/** Runs one spec of a lab, and returns a line for each of its tests that did not pass. */
export async function failuresOfSpec(lab: Lab, name: string): Promise<readonly string[]> {
  const { view } = await runChecksOnLab(lab, { checks: allChecks.filter(({ id }) => id === SPECS_CHECK), specs: [name], observeMs: 0 });
  const tests = view.cells.filter((one) => isSpecCase(one) && one.cell.part === name && one.verdict.status !== 'not-applicable');
  if (tests.length === 0) return [`No test of the spec "${name}" ran.`];
  return tests
    .filter(({ verdict }) => verdict.status !== 'pass')
    .map(({ cell, verdict }) => `${cell.node ?? cell.entry ?? 'cluster'}: ${verdict.reason}`);
}
