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

/** The shared stores that a test case needs, by what needs them. */
export interface NeededStores {
  /** What it is about. */
  readonly byCheck: readonly string[];
  /** Where its node looks up the token. */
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
 * The shared stores that a test case needs beside its node: that of its check's layer, those that its probes talk to, and MySQL for the token of
 * a user, which a node looks up there. A global token is in the node's own files.
 */
export function neededStores(view: RunView, { cell, verdict }: JudgedCase): NeededStores {
  const own = STORE_OF_CHECK.get(cell.check);
  const probed = verdict.evidence.flatMap((key) => {
    const seen = view.seen.get(key);
    return seen === undefined ? [] : storesIn(seen.question);
  });
  return { byCheck: unique([...(own === undefined ? [] : [own]), ...probed]), byToken: isInDatabase(view, cell.identity) ? ['mysql'] : [] };
}
