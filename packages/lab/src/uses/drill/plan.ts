import { existsSync } from 'node:fs';
import process from 'node:process';
import { loadClusterWithoutSecrets } from 'aisbf-check/runs';
import { groupBy, mapValues, omit, pick, uniq } from 'es-toolkit';
import { RELEASES, releaseLike } from 'fake-aisbf/releases';
import { labSpecForOptions } from '../../api/start-lab.js';
import { withOwnBuild } from '../../api/with-own-build.js';
import type { TeamFiles } from '../../generated-files/node-files.js';
import type { LabConfig, LabOptions } from '../../model/lab-options.js';
import { chooseById } from '../../support/choose-by-id.js';
import { LabUsageError } from '../../support/errors.js';
import { omitUndefined } from '../../support/omit-undefined.js';
import { refuseWindows } from '../../support/refuse-windows.js';
import { PROVIDER_LIMITS } from '../../team-files/aisbf-config/ignored-keys.js';
import type { UserClusterFile } from '../../team-files/cluster-file/lab-cluster-file.js';
import { planLabFor } from '../../team-files/cluster-file/user-lab.js';
import type { LabSpec } from '../../topology/spec.js';
import type { Spec } from './drill-specs.js';
import { OUTAGE_KINDS, planOutages } from './plan-outages.js';
import { type PlannedRow, planRows } from './plan-rows.js';
import type { Outage, ReportedStub } from './report.js';
import { stubsOf } from './stubs.js';

// A drill rehearses outages in a lab, which is a local cluster that runs on a team's own AISBF configuration files. Its result is a table
// with a row for each route or spec (a test that the user wrote), and a column for each outage.

export interface DrillOptions extends Pick<LabOptions, 'engine' | 'nodeKind' | 'release' | 'python' | 'repair' | 'script' | 'log'> {
  readonly config: LabConfig;
  /** Your cluster file. The default is `$AISBF_CHECK_CLUSTER` or `aisbf-check.yaml`. Without one, every route of the files is drilled. */
  readonly cluster?: string;
  /** Runs only these kinds of outage (the names of `survives`), or `symptoms`. */
  readonly only?: readonly string[];
  /** Runs only the specs with one of these tags, and all routes. */
  readonly tags?: readonly string[];
  /** Accepts the stubs for these providers, so that the chats which could reach them have results. */
  readonly assume?: readonly string[];
  /** How long a node may wait for a hanging provider, unless that provider's type has a longer time-out. The default is 3 s. */
  readonly hangMs?: number;
  /** The file that `script` came from, for the commands of failed cells. */
  readonly scriptFile?: string;
  readonly signal?: AbortSignal;
}

export interface DrillPlan {
  readonly options: DrillOptions;
  readonly labOptions: LabOptions;
  readonly lab: LabSpec;
  /** The user's cluster file, which declares the routes and specs. */
  readonly userFile: UserClusterFile | undefined;
  /** The nodes to drill. Nodes with equal configuration files behave alike, so only the first of each such group is drilled. */
  readonly nodes: readonly string[];
  /** Maps each node to the one of `nodes` that has the same files. */
  readonly sameFilesAs: Readonly<Record<string, string>>;
  /** The providers that the lab cannot run as configured, such as one that needs a login. It replaces each with a stub. */
  readonly stubs: readonly ReportedStub[];
  readonly rows: readonly PlannedRow[];
  readonly outages: readonly Outage[];
  /** True if the drill also injects the four failures of AISBF's debugging guide, to see which specs notice them. */
  readonly hasSymptoms: boolean;
  readonly notes: readonly string[];
}

const DEFAULT_CLUSTER_FILE = 'aisbf-check.yaml';
/** The values that the option `only` accepts. */
const DRILL_PARTS: readonly string[] = [...OUTAGE_KINDS, 'symptoms'];

/**
 * Reads the files, and lists the rows and outages of a drill. It starts nothing.
 * @throws if a file is invalid, or if there is nothing to drill
 * @example
 * The cluster file declares one rotation over `alpha` and `beta`. With `only: ['provider', 'redis']`, the plan has that one row, and the
 * outages `alpha down`, `beta down` and `Redis down`.
 */
export async function planDrill(given: DrillOptions): Promise<DrillPlan> {
  refuseWindows();
  const options = withOwnBuild(given);
  const { config, release, only = DRILL_PARTS } = options;
  assertKnownParts(only);
  assertKnownRelease(release);
  const userFile = await loadUserFile(options);

  // With a cluster file, the lab also gets the nodes and users that this file declares.
  const userLab = userFile && planLabFor({ ...userFile.cluster, ...omitUndefined({ release }) }, config, options);
  const baseOptions = userLab?.options ?? options;
  const fullLab = labSpecForOptions({ ...baseOptions, ...pick(options, ['nodeKind', 'python']) });
  const lab = withoutClientRateLimit(fullLab);
  const stubs = stubsOf(lab, options.assume ?? []);
  const sameFilesAs = firstNodeWithSameFiles(lab);
  const nodes = lab.nodes.map(({ id }) => id).filter((id) => sameFilesAs[id] === id);

  const rows = planRows(lab, nodes, userFile, options);
  const drilledSpecs = rows.filter(({ isDrilled }) => isDrilled).map(({ spec }) => spec);
  if (drilledSpecs.length === 0) {
    const where = userFile?.path ?? 'these files';
    throw new LabUsageError(`Failed to plan the drill: there is no route and no chat spec in ${where}. Please add one.`);
  }
  const outages = planOutages(lab, nodes, drilledSpecs).filter(({ kind }) => only.includes(kind));

  const labOptions: LabOptions = {
    ...pick(options, ['engine', 'nodeKind', 'python', 'repair', 'log']),
    // A drill makes many calls fail, so fake nodes do not pause between their retries.
    shape: { spec: { ...lab, retryDelays: false } },
    script: [...(options.script ?? []), ...(userLab?.options.script ?? [])],
  };
  const notes = [...(lab.config?.notes ?? []), ...(userLab?.notes ?? []), ...notesOnExcludedOutages(drilledSpecs, only)];
  return { options, labOptions, lab, userFile, nodes, sameFilesAs, stubs, rows, outages, hasSymptoms: only.includes('symptoms'), notes };
}

function assertKnownParts(parts: readonly string[]): void {
  const knownParts = DRILL_PARTS.map((id) => ({ id }));
  // `chooseById` throws for an unknown id, and suggests the nearest one.
  for (const part of parts) chooseById('outage', part, knownParts);
}

function assertKnownRelease(release: string | undefined): void {
  if (release === undefined || releaseLike(release, RELEASES) !== undefined) return;
  throw new LabUsageError(`Failed to plan the drill: the lab has no release ${release}. Please see aisbf-check explain released-nodes.`);
}

async function loadUserFile({ cluster }: DrillOptions): Promise<UserClusterFile | undefined> {
  const path = cluster ?? defaultClusterPath();
  if (path === undefined) return undefined;
  return { ...(await loadClusterWithoutSecrets(path)), path };
}

function defaultClusterPath(): string | undefined {
  const fromEnvironment = process.env['AISBF_CHECK_CLUSTER'];
  if (fromEnvironment) return fromEnvironment;
  return existsSync(DEFAULT_CLUSTER_FILE) ? DEFAULT_CLUSTER_FILE : undefined;
}

/** A drill sends hundreds of chats with one token, which AISBF's limits on clients and on direct calls would reject. */
function withoutClientRateLimit({ config, ...lab }: LabSpec): LabSpec {
  if (config === undefined) return lab;
  const shared = withoutLimits(config.shared);
  const byNode = mapValues(config.byNode, withoutLimits);
  return { ...lab, config: { ...config, shared, byNode } };
}

function withoutLimits({ settings, ...files }: TeamFiles): TeamFiles {
  const otherFiles = { ...files, providers: mapValues(files.providers, (provider) => omit(provider, PROVIDER_LIMITS)) };
  if (settings === undefined) return otherFiles;
  const sections = omit(settings.sections, ['client_rate_limiting']);
  return { ...otherFiles, settings: { ...settings, sections } };
}

/**
 * Maps each node to the first node whose configuration files equal its own.
 * @example Only `aisbf-3` has files of its own: `{ 'aisbf-1': 'aisbf-1', 'aisbf-2': 'aisbf-1', 'aisbf-3': 'aisbf-3' }`.
 */
function firstNodeWithSameFiles({ nodes, config }: LabSpec): Readonly<Record<string, string>> {
  const filesOf = (id: string): string => JSON.stringify(config?.byNode[id] ?? config?.shared ?? {});
  const ids = nodes.map(({ id }) => id);
  const firstByNode: Record<string, string> = {};
  for (const group of Object.values(groupBy(ids, filesOf))) {
    for (const id of group) firstByNode[id] = group[0] ?? id;
  }
  return firstByNode;
}

/**
 * Warns if a route or spec must survive an outage that this drill does not run.
 * @example A route has `survives: [provider, redis]`, and `only` is `['provider']`: "Required, but excluded by --only: redis."
 */
function notesOnExcludedOutages(specs: readonly Spec[], only: readonly string[]): readonly string[] {
  const required = uniq(specs.flatMap(({ survives = [] }) => survives));
  const excluded = required.filter((kind) => !only.includes(kind));
  return excluded.length === 0 ? [] : [`Required, but excluded by --only: ${excluded.join(', ')}.`];
}
