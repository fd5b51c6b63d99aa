import { uniq } from 'es-toolkit';
import { casesOfCheck, failedWith, identityOf, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { makeClaim } from '../claims/make-claim.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { isAdminInMysql } from '../facts/stored-permissions.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';

/** Returns what a declared route calls, such as `rotation quick`. It falls back to the route's id. */
function modelOf({ ctx: { cluster, contract } }: RunView, routeId: string): string {
  const model = contract.parseModel(cluster.routes.find(({ id }) => id === routeId)?.model ?? '');
  return model === undefined ? routeId : `${model.kind} ${model.id}`;
}

function claimFor(view: RunView, identity: string, denied: readonly JudgedCase[]): Claim {
  const routes = uniq(denied.flatMap(({ test }) => test.route ?? []));
  const models = uniq(routes.map((route) => modelOf(view, route)));
  const [firstModel = ''] = models;
  const username = identityOf(view, identity)?.username ?? identity;
  const skipped = view.cases.filter(
    (judged) => judged.test.identity === identity && routes.includes(judged.test.route ?? '') && isBlockedByOtherFailure(judged),
  );
  return makeClaim('missing-role', {
    finding: { id: 'route-needs-admin', values: { models: models.length === 1 ? firstModel : plural(models.length, 'route'), username } },
    suspects: [{ factor: 'identity', level: identity }],
    facts: [
      `the nodes accept the token of ${identity} and list ${joinAllNames(models)}, but report ${models.length === 1 ? 'it' : 'them'} as unknown under /api/u/${username}`,
      `declared routes: ${routes.join(', ')}`,
    ],
    explains: [...denied, ...skipped],
  });
}

export const missingRole: Rule = {
  id: 'missing-role',
  isExclusive: true,
  propose(view) {
    const denied = casesOfCheck(view, 'route-matrix').filter(
      (judged) => failedWith(judged, 'role-missing') && !isAdminInMysql(view, judged.test.identity),
    );
    return [...mapByKnownKey(denied, ({ test }) => test.identity)].map(([identity, cases]) => claimFor(view, identity, cases));
  },
};
