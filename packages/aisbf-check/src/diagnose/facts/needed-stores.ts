import { isUser, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathOf } from '../../model/path.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** The stores that all nodes share. */
export type StoreName = 'mysql' | 'redis';

/**
 * The store that each built-in database or cache check tests. The checks know this too, but importing them here would make the `explain`
 * command load all checks.
 */
export const STORE_OF_CHECK: ReadonlyMap<string, StoreName> = new Map([
  ['config-convergence', 'mysql'],
  ['database-state', 'mysql'],
  ['migration-level', 'mysql'],
  ['shared-database', 'mysql'],
  ['isolation', 'redis'],
  ['prefix-isolation', 'redis'],
  ['redis-health', 'redis'],
  ['shared-cache', 'redis'],
]);

export interface NeededStores {
  /** The stores that the check tests, or that its probes use. */
  readonly byCheck: readonly string[];
  /** The stores in which the node looks up the token. */
  readonly byToken: readonly string[];
}

export type StoresOf = (testCase: JudgedCase) => NeededStores;

/** Returns the stores among the components that a request passes through. */
function storesOnPathOf(request: ProbeRequest): readonly string[] {
  const stores = pathOf(request).filter(({ kind }) => kind === 'store');
  return stores.map(({ id }) => id);
}

/** True if the identity or dashboard account with this id is a user. Users are rows of the database. */
function isInDatabase(view: RunView, id: string | undefined): boolean {
  if (isUser(view, id)) return true;
  const { identities, dashboards = [] } = view.ctx.cluster;
  const dashboardUsername = dashboards.find((account) => account.id === id)?.username;
  if (dashboardUsername === undefined) return false;
  return identities.some(({ kind, username }) => kind === 'user' && username === dashboardUsername);
}

/**
 * Returns the stores without which a test case cannot pass. A user's token needs MySQL. A global token needs no store, because it is in
 * the node's own files.
 *
 * @example
 * A test case of `shared-cache` that the user alice sends has `{ byCheck: ['redis'], byToken: ['mysql'] }`.
 */
export function neededStores(view: RunView, { cell, verdict }: JudgedCase): NeededStores {
  const testedStore = STORE_OF_CHECK.get(cell.check);
  const requests = verdict.evidence.flatMap((requestKey) => view.seen.get(requestKey)?.question ?? []);
  const probedStores = requests.flatMap(storesOnPathOf);
  return {
    byCheck: unique(testedStore === undefined ? probedStores : [testedStore, ...probedStores]),
    byToken: isInDatabase(view, cell.identity) ? ['mysql'] : [],
  };
}
