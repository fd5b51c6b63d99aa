import { uniq } from 'es-toolkit';
import { isOlderVersion, NEWEST_RELEASE } from '../contracts/supported-releases.js';
import { releaseOfNode } from '../diagnose/facts/node-releases.js';
import { probedNodesOf } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';

/** Says as which release the run judged the nodes that are newer than every known release. */
export function remarkOnUnknownRelease(view: RunView): readonly string[] {
  const { id, release } = view.ctx.contract;
  const isUnknown = (version: string): boolean => isOlderVersion(NEWEST_RELEASE, version);
  const unknown = uniq(probedNodesOf(view).map((node) => releaseOfNode(view, node))).filter(isUnknown);
  if (id === 'playbook' || unknown.length === 0) return [];
  return [
    `AISBF ${unknown.join(', ')} is newer than aisbf-check knows, and was judged as ${isUnknown(release) ? NEWEST_RELEASE : release}`,
  ];
}
