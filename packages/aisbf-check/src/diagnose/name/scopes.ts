import { failed, flag, map, nodesOf, reachCases, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failingOn, likeItsTwinOn, readsFrom, responsesFallTo, throughBalancer, withoutPeers } from '../facts/consequences.js';
import { failedLookUps, lateForStore, untestedCache, usersWithoutMysql, waitingForStore, withoutDatabase } from '../facts/look-ups.js';
import { PATTERN_SCOPES } from './pattern-words.js';

/** Failures that a page names, and where they are. */
export interface Match {
  readonly view: RunView;
  readonly failures: readonly JudgedCase[];
  /** All test cases of the components that have them. */
  readonly there: readonly JudgedCase[];
  /** The nodes that have them. */
  readonly nodes: readonly string[];
  /** Whether every node has the failures, of more than one. */
  readonly isEverywhere: boolean;
}

export type Scope = (match: Match, fits: (testCase: JudgedCase) => boolean) => readonly JudgedCase[];

const among =
  (casesOf: (match: Match) => readonly JudgedCase[]): Scope =>
  (match, fits) =>
    casesOf(match).filter(fits);

/** Whether stray keys lie where a node's entry went. */
function isAmong(write: JudgedCase, strays: JudgedCase): boolean {
  const found = text(write, 'foundUnder');
  const isRelated = (prefix: string): boolean => found !== undefined && (prefix.startsWith(found) || found.startsWith(prefix));
  return (flag(write, 'isDefault') && flag(strays, 'isDefault')) || Object.keys(map(strays, 'prefixes')).some(isRelated);
}

/** Where `in:NAME` looks for test cases. */
export const SCOPES: Readonly<Record<string, Scope>> = {
  ...PATTERN_SCOPES,
  failures: among(({ failures }) => failures),
  'every-node': among(({ failures, isEverywhere }) => (isEverywhere ? failures : [])),
  'several-nodes': among(({ failures, nodes }) => (nodes.length > 1 ? failures : [])),
  component: among(({ there }) => there),
  run: among(({ view }) => view.cells),
  /** Of the identities that have the failures. */
  identities: among(({ there, failures }) => there.filter(({ cell }) => failures.some((one) => one.cell.identity === cell.identity))),
  uncompared: among(({ view }) => withoutPeers(view)),

  // How a node shows elsewhere.
  node: among(({ view, nodes }) => nodes.flatMap((node) => failingOn(view, node))),
  'balancer-chats': ({ view, nodes }, fits) => nodes.flatMap((node) => throughBalancer(view, node, fits)),
  'failing-with-node': among(({ view, nodes }) =>
    nodes.flatMap((node) =>
      throughBalancer(
        view,
        node,
        (testCase) => likeItsTwinOn(view, node)(testCase) || (failed(testCase) && testCase.factors.node === node),
      ),
    ),
  ),
  'balancer-reads': among(({ view, nodes }) => responsesFallTo(view, nodes)),
  'balancer-reach': among(({ view, nodes }) => reachCases(view).filter(({ cell }) => nodes.includes(cell.node ?? ''))),
  'cache-reads': among(({ view, nodes }) => readsFrom(view, nodes)),
  'their-keys': among(({ view, failures }) =>
    view.cells.filter((keys) => keys.cell.part === 'strays' && failures.some((write) => isAmong(write, keys))),
  ),

  // How a store shows on the nodes.
  'failed-look-ups': among(({ view }) => failedLookUps(view)),
  'without-database': among(({ view }) => (failedLookUps(view).length === 0 ? [] : withoutDatabase(view))),
  'unserved-users': among(({ view }) => usersWithoutMysql(view)),
  'untested-cache': among(({ view }) => untestedCache(view)),
  'late-for-store': among(({ view }) => lateForStore(view)),
  'late-everywhere': among(({ view }) => {
    const late = lateForStore(view);
    const distinct = (factor: 'node' | 'provider'): number => new Set(late.flatMap(({ factors }) => factors[factor] ?? [])).size;
    return distinct('provider') > 1 && distinct('node') === nodesOf(view).length ? late : [];
  }),
  'waiting-for-store': among(({ view }) => waitingForStore(view)),
};
