import { allChecks } from '../../checks/registry.js';
import { isUser, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { pathOf } from '../../model/path.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { Layer } from '../../model/test-case.js';

export type StoreName = 'mysql' | 'redis';

const storeOfLayer: Readonly<Partial<Record<Layer, StoreName>>> = { database: 'mysql', cache: 'redis' };
const layers = oncePer((checks: typeof allChecks) => new Map(checks.map(({ id, layer }) => [id, layer])));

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
  const layer = layers(allChecks).get(cell.check);
  const own = layer === undefined ? undefined : storeOfLayer[layer];
  const probed = verdict.evidence.flatMap((key) => {
    const seen = view.seen.get(key);
    return seen === undefined ? [] : storesIn(seen.question);
  });
  return { byCheck: unique([...(own === undefined ? [] : [own]), ...probed]), byToken: isInDatabase(view, cell.identity) ? ['mysql'] : [] };
}
