import { uniq } from 'es-toolkit';
import { responseView } from '../../contracts/http-response.js';
import { versionSchema } from '../../contracts/schemas.js';
import {
  isOlderVersion,
  lacksVersionEndpoint,
  NEWEST_RELEASE,
  OLDEST_RELEASE,
  WITHOUT_VERSION,
} from '../../contracts/supported-releases.js';
import { dataString, failedWith, hasCode, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isMissingTableOrColumnError } from '../../model/mysql-missing.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { exchangesWith } from '../facts/exchanges.js';
import { unreachableNodes } from '../facts/node-states.js';
import type { Rule } from '../rule.js';

/** Returns the unsupported old releases that a node's version endpoint reports. The list is empty if the node runs a supported release. */
function oldReleasesOf(view: RunView, node: string): readonly string[] {
  return exchangesWith(view, node).flatMap(({ request, http }) => {
    if (request.path !== view.ctx.contract.endpoints.version.path) return [];
    // The oldest releases report no version at all.
    if (lacksVersionEndpoint(responseView(http))) return [WITHOUT_VERSION];
    const version = versionSchema.safeParse(responseView(http).json).data?.version;
    return version !== undefined && isOlderVersion(version, OLDEST_RELEASE) ? [version] : [];
  });
}

/** True if the test case failed because a path, table or column is missing, as it would be in an older release. */
function needsLaterRelease(judged: JudgedCase): boolean {
  if (failedWith(judged, 'unexpected-status')) return judged.basis?.author === 'node' && judged.basis.status === 404;
  return (
    failedWith(judged, 'schema-incomplete') ||
    (hasCode(judged, 'query-failed') && isMissingTableOrColumnError(dataString(judged, 'message')))
  );
}

export const releaseTooOld: Rule = {
  id: 'release-too-old',
  propose(view) {
    // The contract `playbook` follows the documentation, and no particular release.
    if (view.ctx.contract.id === 'playbook') return [];
    const respondingNodes = probedNodesOf(view).filter((node) => !unreachableNodes(view).has(node));
    const oldReleasesByNode = respondingNodes.map((node) => oldReleasesOf(view, node));
    const [release] = oldReleasesByNode.flat();
    const isEveryNodeOld = oldReleasesByNode.every((oldReleases) => oldReleases.length > 0);
    if (release === undefined || !isEveryNodeOld) return [];
    const explains = view.cases.filter(needsLaterRelease);
    const claim = makeClaim('release-too-old', {
      finding: { id: 'release-too-old', values: { release, oldest: OLDEST_RELEASE, newest: NEWEST_RELEASE } },
      suspects: [{ factor: 'setting', level: 'release' }],
      facts: [
        `${plural(oldReleasesByNode.length, 'node')}: AISBF ${uniq(oldReleasesByNode.flat()).join(', ')}; paths and tables of later releases are not required`,
      ],
      explains,
    });
    return [{ ...claim, standsAlone: true }];
  },
};
