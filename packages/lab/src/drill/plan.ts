import { existsSync } from 'node:fs';
import process from 'node:process';
import type { Route } from 'aisbf-check';
import { loadClusterWithoutSecrets, routesOf } from 'aisbf-check/runs';
import { difference, groupBy, mapValues, omit, pick, uniq } from 'es-toolkit';
import { RELEASES, releaseLike } from 'fake-aisbf/releases';
import { chooseById } from '../choose-by-id.js';
import { LabUsageError } from '../errors.js';
import type { TeamFiles } from '../files/node-files.js';
import type { LabConfig, LabOptions } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import type { LabSpec } from '../spec/spec.js';
import { labSpecForOptions } from '../start-lab.js';
import type { UserClusterFile } from '../user-files/lab-cluster-file.js';
import { planLabFor } from '../user-files/user-lab.js';
import { hasChat, modelsKeyOf, modelsOf, routeName, type Spec, specOfRoute } from './drill-specs.js';
import { membersOf, upstreamsOf } from './reach.js';
import type { Outage, OutageKind, ReportedStandIn } from './report.js';
import { standInsOf, standInsReachedBy } from './stand-ins.js';

export interface DrillOptions extends Pick<LabOptions, 'engine' | 'nodeKind' | 'release' | 'repair' | 'script' | 'log'> {
  readonly config: LabConfig;
  /** Your cluster file. The default is `$AISBF_CHECK_CLUSTER` or `aisbf-check.yaml`. Without one, every route of the files is drilled. */
  readonly cluster?: string;
  /** Runs only these kinds of outage (the names of `survives`), or `symptoms`. */
  readonly only?: readonly string[];
  /** Runs only the specs with one of these tags, and all routes. */
  readonly tags?: readonly string[];
  /** Accepts the stand-ins for these providers, so that the chats which could reach them have results. */
  readonly assume?: readonly string[];
  /** How long a node may wait for a hanging provider, unless that provider's type has a longer time-out. The default is 3 s. */
  readonly hangMs?: number;
  /** The file that `script` came from, for the commands of failed cells. */
  readonly scriptFile?: string;
  readonly signal?: AbortSignal;
}

export interface PlannedRow {
  readonly spec: Spec;
  readonly label: string;
  /** Whether it runs during outages too. */
  readonly isDrilled: boolean;
  /** False for a route that lives in a user's rows of the database, which no file has. */
  readonly isInLab: boolean;
  /** True for a route that does not say whether applications stream it. It survives an outage only if its stream does too. */
  readonly needsStream: boolean;
  /** The fake providers behind its routes. */
  readonly upstreams: readonly string[];
  /** The stand-ins that its chats could reach, without those that the user has accepted. */
  readonly standIns: readonly string[];
  readonly sameRouteAs: string | undefined;
}

export interface DrillPlan {
  readonly options: DrillOptions;
  readonly labOptions: LabOptions;
  readonly lab: LabSpec;
  readonly userFile: UserClusterFile | undefined;
  /** One node for each distinct set of files. */
  readonly nodes: readonly string[];
  /** For each node, the one of `nodes` that has its files. */
  readonly sameFilesAs: Readonly<Record<string, string>>;
  readonly standIns: readonly ReportedStandIn[];
  readonly rows: readonly PlannedRow[];
  readonly outages: readonly Outage[];
  readonly hasSymptoms: boolean;
  readonly notes: readonly string[];
}

const DEFAULT_CLUSTER_FILE = 'aisbf-check.yaml';
const PROVIDER_OUTAGES = [
  ['provider', 'down'],
  ['provider-429', '429'],
  ['provider-hang', 'hangs'],
] as const;
const PARTS: readonly (OutageKind | 'symptoms')[] = [...PROVIDER_OUTAGES.map(([kind]) => kind), 'node', 'mysql', 'redis', 'symptoms'];

function outagesOf(lab: LabSpec, nodes: readonly string[], specs: readonly Spec[]): readonly Outage[] {
  const members = nodes.flatMap((node) => specs.flatMap((spec) => membersOf(lab, node, spec)));
  const ofProviders = Object.entries(groupBy(members, ({ upstream }) => upstream)).flatMap(([target, sharing]) => {
    const ids = uniq(sharing.map(({ provider }) => provider));
    // An id can stand for different servers on different nodes.
    const isAmbiguous = members.some(({ provider, upstream }) => ids.includes(provider) && upstream !== target);
    const name = isAmbiguous ? target : ids.join('+');
    return PROVIDER_OUTAGES.map(([kind, word]) => ({ name: `${name} ${word}`, kind, target, fault: `outage-${kind}:${target}` }));
  });
  return [
    ...ofProviders,
    ...nodes.map(
      (target): Outage => ({
        name: `${nodes.length === 1 ? 'a node' : `node ${target}`} down`,
        kind: 'node',
        target,
        fault: `outage-node:${target}`,
      }),
    ),
    { name: 'Redis down', kind: 'redis', target: '', fault: 'redis-down' },
    { name: 'MySQL down', kind: 'mysql', target: '', fault: 'mysql-down' },
  ];
}

function rowsOf(
  lab: LabSpec,
  nodes: readonly string[],
  userFile: UserClusterFile | undefined,
  { tags, assume = [] }: DrillOptions,
): readonly PlannedRow[] {
  const routes: readonly Route[] =
    userFile?.cluster.routes ?? lab.routes.map((route) => ({ ...route, listsIdentities: true, expect: { status: 200 } }));
  const specs = (userFile?.cluster.specs ?? []).filter(({ skip }) => skip === undefined);
  const knownTags = uniq(specs.flatMap((spec) => spec.tags)).map((id) => ({ id }));
  for (const tag of tags ?? []) chooseById('tag', tag, knownTags);
  const rows = [
    ...routes.map((route) => ({
      spec: specOfRoute(route, lab),
      label: routes.filter(({ model }) => model === route.model).length === 1 ? route.model : routeName(route),
      isInLab: lab.routes.some(({ id }) => id === route.id),
      needsStream: route.expect.streaming === undefined,
    })),
    ...specs
      .filter((spec) => tags?.some((tag) => spec.tags.includes(tag)) ?? true)
      .map((spec) => ({ spec, label: spec.name, isInLab: true, needsStream: false })),
  ];
  const hasRequirement = ({ survives = [] }: Spec): boolean => survives.length > 0;
  const declaresRoute = (spec: Spec): boolean =>
    userFile !== undefined && routesOf({ cluster: { ...userFile.cluster, routes: [], specs: [spec] } }).length > 0;
  const planned = rows
    .filter(({ spec, isInLab }) => isInLab || hasRequirement(spec))
    .map((row) => ({
      ...row,
      isDrilled: hasChat(row.spec) || declaresRoute(row.spec) || hasRequirement(row.spec),
      upstreams: upstreamsOf(nodes.flatMap((node) => membersOf(lab, node, row.spec))),
      standIns: row.isInLab ? difference(standInsReachedBy(row.spec, lab, nodes), assume) : [],
    }));
  const byModels = groupBy(
    planned.filter(({ spec, isDrilled }) => isDrilled && modelsOf(spec).length > 0),
    ({ spec }) => modelsKeyOf(spec),
  );
  return planned.map((row) => {
    const first = byModels[modelsKeyOf(row.spec)]?.[0];
    return { ...row, sameRouteAs: first === row || !row.isDrilled ? undefined : first?.spec.name };
  });
}

function groupNodesByFiles({ nodes, config }: LabSpec): Readonly<Record<string, string>> {
  const groups = Object.values(groupBy(nodes, ({ id }) => JSON.stringify(config?.byNode[id] ?? config?.shared ?? {})));
  return Object.fromEntries(groups.flatMap((group) => group.map(({ id }) => [id, group[0]?.id ?? id])));
}

/** A drill sends hundreds of chats with one token, which a limit on clients would reject. */
function withoutClientLimit({ config, ...lab }: LabSpec): LabSpec {
  const lift = ({ settings, ...files }: TeamFiles): TeamFiles =>
    settings === undefined ? files : { ...files, settings: { ...settings, sections: omit(settings.sections, ['client_rate_limiting']) } };
  return config === undefined
    ? lab
    : { ...lab, config: { ...config, shared: lift(config.shared), byNode: mapValues(config.byNode, lift) } };
}

/**
 * Reads the files, and lists the rows and outages of a drill. It starts nothing.
 * @throws if a file is invalid, or if there is nothing to drill
 */
export async function planDrill(options: DrillOptions): Promise<DrillPlan> {
  const { config, release, only = PARTS } = options;
  for (const part of only)
    chooseById(
      'outage',
      part,
      PARTS.map((id) => ({ id })),
    );
  if (release !== undefined && releaseLike(release, RELEASES) === undefined) {
    throw new LabUsageError(`Failed to plan the drill: the lab has no release ${release}. Please see aisbf-check explain released-nodes.`);
  }
  const path = options.cluster ?? (process.env['AISBF_CHECK_CLUSTER'] || [DEFAULT_CLUSTER_FILE].find(existsSync));
  const userFile = path === undefined ? undefined : { ...(await loadClusterWithoutSecrets(path)), path };
  const planned = userFile && planLabFor({ ...userFile.cluster, ...omitUndefined({ release }) }, config, options.nodeKind);
  const lab = withoutClientLimit(labSpecForOptions({ ...(planned?.options ?? options), ...pick(options, ['nodeKind']) }));
  const standIns = standInsOf(lab, options.assume ?? []);
  const sameFilesAs = groupNodesByFiles(lab);
  const nodes = lab.nodes.map(({ id }) => id).filter((id) => sameFilesAs[id] === id);
  const rows = rowsOf(lab, nodes, userFile, options);
  const drilled = rows.filter(({ isDrilled }) => isDrilled).map(({ spec }) => spec);
  if (drilled.length === 0) {
    throw new LabUsageError(`Failed to plan the drill: there is no route and no chat spec in ${path ?? 'these files'}. Please add one.`);
  }
  const untested = uniq(drilled.flatMap(({ survives = [] }) => survives)).filter((kind) => !only.includes(kind));
  return {
    options,
    labOptions: {
      ...pick(options, ['engine', 'nodeKind', 'repair', 'log']),
      shape: { spec: { ...lab, retryDelays: false } },
      script: [...(options.script ?? []), ...(planned?.options.script ?? [])],
    },
    lab,
    userFile,
    nodes,
    sameFilesAs,
    standIns,
    rows,
    outages: outagesOf(lab, nodes, drilled).filter(({ kind }) => only.includes(kind)),
    hasSymptoms: only.includes('symptoms'),
    notes: [
      ...(lab.config?.notes ?? []),
      ...(planned?.notes ?? []),
      ...(untested.length === 0 ? [] : [`Required, but excluded by --only: ${untested.join(', ')}.`]),
    ],
  };
}
