import { uniq } from 'es-toolkit';
import { isOlderVersion, NEWEST_RELEASE } from '../contracts/supported-releases.js';
import { releaseOfNode } from '../diagnose/facts/node-releases.js';
import { isReleaseAssumed } from '../diagnose/facts/own-locks.js';
import { loginPageRequest } from '../engine/node-release.js';
import { probedNodesOf } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';

/** Says as which release the run judged nodes that show none, or one that is newer than every known release. */
export function remarkOnUnknownRelease(view: RunView): readonly string[] {
  const { id, release } = view.ctx.contract;
  const hasAskedLoginPage = probedNodesOf(view).some((node) => view.responses.get(loginPageRequest(node).key) !== undefined);
  if (hasAskedLoginPage && isReleaseAssumed(view))
    return [
      `no node shows its release, so the run assumes AISBF ${release}, which locks no provider. Please set release in the cluster file`,
    ];
  const isUnknown = (version: string): boolean => isOlderVersion(NEWEST_RELEASE, version);
  const unknown = uniq(probedNodesOf(view).map((node) => releaseOfNode(view, node))).filter(isUnknown);
  if (id === 'playbook' || unknown.length === 0) return [];
  return [
    `AISBF ${unknown.join(', ')} is newer than aisbf-check knows, and was judged as ${isUnknown(release) ? NEWEST_RELEASE : release}`,
  ];
}
