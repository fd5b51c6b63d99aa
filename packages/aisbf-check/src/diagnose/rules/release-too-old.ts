import { responseView } from '../../contracts/http-response.js';
import { versionSchema } from '../../contracts/schemas.js';
import { isBefore, lacksVersion, NEWEST_RELEASE, OLDEST_RELEASE, WITHOUT_VERSION } from '../../contracts/supported-releases.js';
import { failedWith, hasCode, nodesOf, plural, text, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isMissingTableOrColumnError } from '../../model/mysql-missing.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import { unreachableNodes } from '../facts/node-states.js';
import { makeClaim } from '../make-claim.js';
import type { Rule } from '../rule.js';

/** Returns the release that a node reports, if it is older than every supported release. Otherwise the list is empty. */
function oldReleaseOf(view: RunView, node: string): readonly string[] {
  return exchangesWith(view, node).flatMap(({ request, http }) => {
    if (request.path !== view.ctx.contract.endpoints.version.path) return [];
    if (lacksVersion(responseView(http))) return WITHOUT_VERSION;
    const version = versionSchema.safeParse(responseView(http).json).data?.version;
    return version !== undefined && isBefore(version, OLDEST_RELEASE) ? version : [];
  });
}

/** True if the test case failed because a path, table or column is missing, as it would be in an older release. */
function needsLaterRelease(testCase: JudgedCase): boolean {
  if (failedWith(testCase, 'unexpected-status')) return testCase.basis?.author === 'node' && testCase.basis.status === 404;
  return (
    failedWith(testCase, 'schema-incomplete') ||
    (hasCode(testCase, 'query-failed') && isMissingTableOrColumnError(text(testCase, 'message')))
  );
}

/** Proposes a finding if every responding node runs a release that is older than the oldest supported one. */
export const releaseTooOld: Rule = {
  id: 'release-too-old',
  propose(view) {
    if (view.ctx.contract.id === 'playbook') return [];
    const releases = nodesOf(view).flatMap((node) => (unreachableNodes(view).has(node) ? [] : [oldReleaseOf(view, node)]));
    const [release] = releases.flat();
    if (release === undefined || releases.some(({ length }) => length === 0)) return [];
    const explains = view.cells.filter(needsLaterRelease);
    const claim = makeClaim('release-too-old', {
      finding: { id: 'release-too-old', values: { release, oldest: OLDEST_RELEASE, newest: NEWEST_RELEASE } },
      suspects: [{ factor: 'setting', level: 'release' }],
      facts: [
        `${plural(releases.length, 'node')}: AISBF ${unique(releases.flat()).join(', ')}; paths and tables of later releases are not demanded`,
      ],
      explains,
    });
    return [{ ...claim, standsAlone: true }];
  },
};
