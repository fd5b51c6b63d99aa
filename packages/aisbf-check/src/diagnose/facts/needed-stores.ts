import { isUser, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathOf } from '../../model/path.js';
import type { ProbeRequest } from '../../model/probe-request.js';

export type StoreName = 'mysql' | 'redis';

/** The store of each built-in check of the layer `database` or `cache`. Reading it from the checks would make `explain` load all of them. */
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

/** The shared stores that a test case needs, grouped by the reason. */
export interface NeededStores {
  /** The stores that the check tests, or that its probes use. */
  readonly byCheck: readonly string[];
  /** The stores in which the node looks up the token. */
  readonly byToken: readonly string[];
}

export type StoresOf = (testCase: JudgedCase) => NeededStores;

/** The stores that a probe itself talks to, or makes its node talk to. */
const storesIn = (request: ProbeRequest): readonly string[] => pathOf(request).flatMap(({ kind, id }) => (kind === 'store' ? id : []));

/** Users are rows of the database, whether they come with a token or log in to the dashboard. */
function isInDatabase(view: RunView, id: string | undefined): boolean {
  const { identities, dashboards = [] } = view.ctx.cluster;
  const account = dashboards.find((one) => one.id === id);
  return (
    isUser(view, id) || identities.some(({ kind, username }) => kind === 'user' && username !== undefined && username === account?.username)
  );
}

/**
 * Returns the shared stores that a test case depends on: the store of its check, those that its probes use, and MySQL for a user's token.
 * A global token needs no store, because it is in the node's own files.
 */
export function neededStores(view: RunView, { cell, verdict }: JudgedCase): NeededStores {
  const checkStore = STORE_OF_CHECK.get(cell.check);
  const probed = verdict.evidence.flatMap((key) => {
    const observation = view.seen.get(key);
    return observation === undefined ? [] : storesIn(observation.question);
  });
  return {
    byCheck: unique([...(checkStore === undefined ? [] : [checkStore]), ...probed]),
    byToken: isInDatabase(view, cell.identity) ? ['mysql'] : [],
  };
}
