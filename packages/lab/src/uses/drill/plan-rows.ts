import type { Route } from 'aisbf-check/runs';
import { routesOf } from 'aisbf-check/runs';
import { difference, groupBy, uniq } from 'es-toolkit';
import { chooseById } from '../../support/choose-by-id.js';
import type { UserClusterFile } from '../../team-files/cluster-file/lab-cluster-file.js';
import type { LabSpec } from '../../topology/spec.js';
import { hasChat, modelsKeyOf, modelsOf, type Spec } from './drill-specs.js';
import { membersOf, upstreamsOf } from './reach.js';
import { routeName, specOfRoute } from './route-specs.js';
import { stubsReachedBy } from './stubs.js';

/** A row of a drill's table: a route, or a spec (a test that the user wrote). A route is run as a generated spec with one chat. */
export interface PlannedRow {
  readonly spec: Spec;
  readonly label: string;
  /** True if the row also runs during the outages, and not only on the healthy lab. */
  readonly isDrilled: boolean;
  /** False for a user's own route. It is stored in the production database, so the lab cannot build it from the configuration files. */
  readonly isInLab: boolean;
  /** True for a route that does not say whether applications stream it. It survives an outage only if its stream does too. */
  readonly needsStream: boolean;
  /** The lab's fake provider servers that the row can reach. */
  readonly upstreams: readonly string[];
  /** The providers in its reach that the lab cannot run as configured, except those that the user has accepted (`assume`). */
  readonly stubs: readonly string[];
  /** The name of the first drilled row that calls the same models. The table indents this row below that one. */
  readonly sameRouteAs: string | undefined;
}

type BareRow = Pick<PlannedRow, 'spec' | 'label' | 'isInLab' | 'needsStream'>;

interface RowOptions {
  readonly tags?: readonly string[];
  readonly assume?: readonly string[];
}

/**
 * Lists the rows of a drill: first the routes, then the specs.
 * @example
 * The cluster file has the route `rotation:support`, a chat spec on it, and a spec for `GET /`. Of these 3 rows, the first 2 are drilled.
 */
export function planRows(
  lab: LabSpec,
  nodes: readonly string[],
  userFile: UserClusterFile | undefined,
  { tags, assume = [] }: RowOptions,
): readonly PlannedRow[] {
  const ofSpecs = rowsOfSpecs(userFile, tags);
  const candidates = [...rowsOfRoutes(lab, userFile), ...ofSpecs];
  // A route that the lab lacks is kept only if it must survive an outage, so that the report can say that this was not tested.
  const kept = candidates.filter(({ spec, isInLab }) => isInLab || mustSurviveOutages(spec));
  const rows = kept.map((row): PlannedRow => {
    const members = nodes.flatMap((node) => membersOf(lab, node, row.spec));
    return {
      ...row,
      isDrilled: isWorthDrilling(row.spec, userFile),
      upstreams: upstreamsOf(members),
      stubs: row.isInLab ? difference(stubsReachedBy(row.spec, lab, nodes), assume) : [],
      sameRouteAs: undefined,
    };
  });
  return withSameRouteMarked(rows);
}

/** Without a cluster file, every route of the configuration files gets a row, and is expected to respond with 200. */
function rowsOfRoutes(lab: LabSpec, userFile: UserClusterFile | undefined): readonly BareRow[] {
  const routes: readonly Route[] =
    userFile?.cluster.routes ?? lab.routes.map((route) => ({ ...route, listsIdentities: true, expect: { status: 200 } }));
  return routes.map((route) => {
    const isModelUnique = routes.filter(({ model }) => model === route.model).length === 1;
    return {
      spec: specOfRoute(route, lab),
      label: isModelUnique ? route.model : routeName(route),
      isInLab: lab.routes.some(({ id }) => id === route.id),
      needsStream: route.expect.streaming === undefined,
    };
  });
}

/** @throws LabUsageError if no spec has one of the given tags */
function rowsOfSpecs(userFile: UserClusterFile | undefined, tags: readonly string[] | undefined): readonly BareRow[] {
  const specs = (userFile?.cluster.specs ?? []).filter(({ skip }) => skip === undefined);
  const knownTags = uniq(specs.flatMap((spec) => spec.tags)).map((id) => ({ id }));
  for (const tag of tags ?? []) chooseById('tag', tag, knownTags);
  const isSelected = (spec: Spec): boolean => tags === undefined || tags.some((tag) => spec.tags.includes(tag));
  return specs.filter(isSelected).map((spec) => ({ spec, label: spec.name, isInLab: true, needsStream: false }));
}

const mustSurviveOutages = ({ survives = [] }: Spec): boolean => survives.length > 0;

/**
 * Decides whether a spec runs during the outages. It does if it calls a model and expects success, or if it names outages to survive.
 * @example A chat with `rotation:support` is drilled. `GET /` is drilled only with a key such as `survives: [redis]`.
 */
function isWorthDrilling(spec: Spec, userFile: UserClusterFile | undefined): boolean {
  if (hasChat(spec) || mustSurviveOutages(spec)) return true;
  if (userFile === undefined) return false;
  // A spec can also call a route in other ways, such as a plain HTTP request. `routesOf` finds those in a cluster with only this spec.
  const routesOfSpec = routesOf({ cluster: { ...userFile.cluster, routes: [], specs: [spec] } });
  return routesOfSpec.length > 0;
}

/** Points each drilled row to the first drilled row that calls the same models. */
function withSameRouteMarked(rows: readonly PlannedRow[]): readonly PlannedRow[] {
  const drilledModelCalls = rows.filter(({ spec, isDrilled }) => isDrilled && modelsOf(spec).length > 0);
  const rowsByModels = groupBy(drilledModelCalls, ({ spec }) => modelsKeyOf(spec));
  return rows.map((row) => {
    const first = rowsByModels[modelsKeyOf(row.spec)]?.[0];
    if (!row.isDrilled || first === row) return row;
    return { ...row, sameRouteAs: first?.spec.name };
  });
}
