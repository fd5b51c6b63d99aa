import { DEFAULT_RELEASE } from 'fake-aisbf/releases';
import { AS_DESIGNED } from './quirks.js';
import type { ContractId } from './registry.js';
import { rootSchema } from './schemas.js';
import { isOlderVersion, NEWEST_RELEASE, releaseOf } from './supported-releases.js';

// An endpoint is "open" if it needs no token. `/health` is open in the playbook, but not on a released node with authentication.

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
  /** `/health` cannot test a token, because a gateway serves or blocks that path on most nodes. */
  readonly openHealth?: true;
  /** Explains the decision to the user in one sentence. */
  readonly why: string;
}

const isMajority = (count: number, total: number): boolean => count * 2 > total;

/** Counts the nodes on which `/version` needs a token and `/health` does not. Such a node follows the playbook, or a gateway serves its `/health`. */
const countOpenHealth = (observed: readonly NodeTraits[]): number =>
  observed.filter(({ healthOpen, versionOpen }) => healthOpen === true && versionOpen === false).length;

const countBlockedHealth = (observed: readonly NodeTraits[]): number => observed.filter(({ healthClosed }) => healthClosed === true).length;

/** Whether `/health` cannot test a token on most nodes although authentication is enabled, because a gateway serves or blocks it. */
export const isHealthIntercepted = (observed: readonly NodeTraits[]): boolean =>
  isMajority(countOpenHealth(observed) + countBlockedHealth(observed), observed.length);

/**
 * Chooses the contract for a cluster file with `contract: auto`. The first rule that applies wins:
 * 1. Most of the reported versions are AISBF releases: the most frequent release.
 * 2. Most nodes have an open `/health` and a protected `/version`: `playbook`. An open `/health` alone is not enough, because released
 *    nodes with authentication disabled have it too.
 * 3. Otherwise the default release is assumed.
 */
export function decideContract(observed: readonly NodeTraits[]): Decision {
  const total = observed.length;
  const versions = countVersions(observed.map(({ version }) => version).filter((version) => version !== undefined));
  const versionTexts = versions.map(({ version, nodes }) => `${version} on ${formatNodeCount(nodes, total)}`);
  const versionSummary = versions.length === 0 ? 'AISBF version unknown' : `AISBF ${versionTexts.join(', ')}`;
  const openHealthCount = countOpenHealth(observed);
  const isHealthMostlyOpen = isMajority(openHealthCount, total);
  // AISBF has no release 2.0.0 or later. Together with an open `/health`, such a version points to other software.
  const mayBeAisbf = (version: string): boolean => !isHealthMostlyOpen || isOlderVersion(version, '2.0.0');
  const aisbfVersions = versions.filter(({ version }) => releaseOf(version) !== undefined && mayBeAisbf(version));
  const [mostFrequent] = aisbfVersions;
  const release = mostFrequent === undefined ? undefined : releaseOf(mostFrequent.version);
  if (release !== undefined && isMajority(sumNodes(aisbfVersions), sumNodes(versions))) {
    const openHealth = isHealthIntercepted(observed);
    const newerNote = isOlderVersion(NEWEST_RELEASE, release) ? `; judged as ${NEWEST_RELEASE}, the newest known release` : '';
    const openHealthNote = isHealthMostlyOpen ? `; /health needs no token on ${formatNodeCount(openHealthCount, total)}` : '';
    return {
      contract: 'aisbf-0.99',
      release,
      why: `${versionSummary}${openHealthNote}${newerNote}`,
      ...(openHealth ? { openHealth } : {}),
    };
  }

  if (isHealthMostlyOpen) {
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

function formatNodeCount(nodes: number, total: number): string {
  if (total === 1) return 'the only node';
  if (nodes < total) return `${nodes} of ${total} nodes`;
  return total === 2 ? 'both nodes' : `all ${total} nodes`;
}

interface VersionCount {
  readonly version: string;
  readonly nodes: number;
}

/** Ties are sorted by version, so that the order of the nodes does not matter. */
function countVersions(versions: readonly string[]): readonly VersionCount[] {
  const counts = new Map<string, number>();
  for (const version of versions) counts.set(version, (counts.get(version) ?? 0) + 1);
  return [...counts]
    .map(([version, nodes]) => ({ version, nodes }))
    .sort((a, b) => b.nodes - a.nodes || a.version.localeCompare(b.version));
}

const sumNodes = (counts: readonly VersionCount[]): number => counts.reduce((total, { nodes }) => total + nodes, 0);
