import { uniq } from 'es-toolkit';
import { isUser } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathOf } from '../../model/path.js';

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
  /** The store that the check tests, and those that the requests use whoever the caller is, as a login uses MySQL. */
  readonly byCheck: readonly string[];
  /** MySQL if the caller is a user, whom the node must look up there. Otherwise it is empty. */
  readonly byToken: readonly string[];
}

export type StoresOf = (judged: JudgedCase) => NeededStores;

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
 * The test that a node accepts the token of the user alice has `{ byCheck: [], byToken: ['mysql'] }`.
 * A test case of `redis-health` has `{ byCheck: ['redis'], byToken: [] }`.
 */
export function neededStores(view: RunView, { test, result }: JudgedCase): NeededStores {
  const testedStore = STORE_OF_CHECK.get(test.check);
  const requests = result.evidence.flatMap((requestKey) => view.responses.get(requestKey)?.question ?? []);
  const componentsOnPath = requests.flatMap((request) => pathOf(request));
  const probedStores = componentsOnPath.filter(({ kind }) => kind === 'store').map(({ id }) => id);
  return {
    byCheck: uniq(testedStore === undefined ? probedStores : [testedStore, ...probedStores]),
    byToken: isInDatabase(view, test.identity) ? ['mysql'] : [],
  };
}
