import { DEFAULT_RELEASE } from 'fake-aisbf/releases';
import { AS_DESIGNED } from './quirks.js';
import type { ContractId } from './registry.js';
import { rootSchema } from './schemas.js';
import { isBefore, NEWEST_RELEASE, releaseOf } from './supported-releases.js';

/** What one node revealed about its version and its authentication. Fields that could not be determined are absent. */
export interface NodeTraits {
  readonly node?: string;
  /** The body of `GET /`, as JSON. */
  readonly root?: unknown;
  /** The version from `GET /version`, requested with a token. */
  readonly version?: string;
  /** `GET /health` returned 200 without a token. */
  readonly healthOpen?: boolean;
  /** A gateway in front of the node rejected `GET /health`. */
  readonly healthClosed?: boolean;
  /** `GET /version` returned 200 without a token, so authentication is disabled. */
  readonly versionOpen?: boolean;
}

export interface Decision {
  readonly contract: ContractId;
  readonly release: string;
  /** Authentication is enabled, but `/health` cannot test a token on most nodes. */
  readonly openHealth?: true;
  /** Explains the decision to the user in one sentence. */
  readonly why: string;
}

/** Counts the nodes on which `/version` needs a token and `/health` does not. Either a gateway exempts `/health`, or they follow the playbook. */
const countOpenHealth = (observed: readonly NodeTraits[]): number =>
  observed.filter(({ healthOpen, versionOpen }) => healthOpen === true && versionOpen === false).length;

const countBlockedHealth = (observed: readonly NodeTraits[]): number => observed.filter(({ healthClosed }) => healthClosed === true).length;

/** Whether `/health` cannot test a token on most nodes although authentication is enabled, because a gateway serves or blocks it. */
export const isHealthIntercepted = (observed: readonly NodeTraits[]): boolean =>
  (countOpenHealth(observed) + countBlockedHealth(observed)) * 2 > observed.length;

/**
 * Detects the contract (the expected behaviour of the nodes) for `contract: auto`, by majority. It is either that of an AISBF release, or
 * `playbook`, which is AISBF as its playbook describes it. A reported release decides first. `playbook` needs an open `/health` and a
 * protected `/version`, because released nodes ship with authentication disabled and have an open `/health` too.
 */
export function decideContract(observed: readonly NodeTraits[]): Decision {
  const total = observed.length;
  const versions = tally(observed.flatMap(({ version }) => (version === undefined ? [] : [version])));
  const versionSummary =
    versions.length === 0
      ? 'AISBF version unknown'
      : `AISBF ${versions.map(([version, nodes]) => `${version} on ${formatNodeCount(nodes, total)}`).join(', ')}`;
  const openHealthCount = countOpenHealth(observed);
  // If most nodes have an open `/health`, a version from 2.0.0 on belongs to other software.
  const releases = versions.filter(
    ([version]) => releaseOf(version) !== undefined && (openHealthCount * 2 <= total || isBefore(version, '2.0.0')),
  );
  const release = releaseOf(releases[0]?.[0] ?? '');
  const releasedCount = sum(releases);
  if (release !== undefined && releasedCount * 2 > sum(versions)) {
    const openHealth = isHealthIntercepted(observed);
    const newerNote = isBefore(NEWEST_RELEASE, release) ? `; judged as ${NEWEST_RELEASE}, the newest known release` : '';
    const openHealthNote = openHealthCount * 2 > total ? `; /health needs no token on ${formatNodeCount(openHealthCount, total)}` : '';
    return {
      contract: 'aisbf-0.99',
      release,
      why: `${versionSummary}${openHealthNote}${newerNote}`,
      ...(openHealth ? { openHealth } : {}),
    };
  }

  if (openHealthCount * 2 > total && total > 0) {
    return {
      contract: 'playbook',
      release: AS_DESIGNED,
      why: `${versionSummary}; using the playbook contract, because /version needs a token and /health does not on ${formatNodeCount(openHealthCount, total)}`,
    };
  }
  const rootPageCount = observed.filter(({ root }) => rootSchema.safeParse(root).success).length;
  const authDisabledCount = observed.filter(({ healthOpen, versionOpen }) => healthOpen === true && versionOpen !== false).length;
  const authDisabledNote = authDisabledCount > 0 ? `; authentication is disabled on ${formatNodeCount(authDisabledCount, total)}` : '';
  const lacksValidToken = versions.length === 0 && rootPageCount > 0 && observed.some(({ versionOpen }) => versionOpen === false);
  const rootPageNote = rootPageCount < total ? `; no AISBF root page on ${formatNodeCount(total - rootPageCount, total)}` : '';
  return {
    contract: 'aisbf-0.99',
    release: DEFAULT_RELEASE,
    why: `${versionSummary}${lacksValidToken ? ' without a valid global token' : ''}; assuming ${DEFAULT_RELEASE}${rootPageNote}${authDisabledNote}`,
  };
}

const formatNodeCount = (nodes: number, total: number): string =>
  total === 1 ? 'the only node' : `${nodes === total ? 'all' : `${nodes} of`} ${total} nodes`;

/** Counts each value, the most frequent first. Ties are sorted by name, so that the order of the nodes does not matter. */
function tally(values: readonly string[]): readonly (readonly [string, number])[] {
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].sort(([a, m], [b, n]) => n - m || a.localeCompare(b));
}

const sum = (counts: readonly (readonly [string, number])[]): number => counts.reduce((total, [, nodes]) => total + nodes, 0);
